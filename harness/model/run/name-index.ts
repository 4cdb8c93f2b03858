/**
 * Finds operations by their identifiers, called names here: the marker, each form of the key, and the ids from setups
 * and responses. The index is used to attribute rows, calls, and statements. Each caller defines how to split a text
 * into words, and how to rank the matches.
 */
import { meantStatus } from "../target/inner-error.ts";
import { formsOfKey } from "../target/key-forms.ts";
import type { Attempt, Outcome } from "../target/operation.ts";

export interface NameOwner extends Pick<Attempt, "reference" | "key"> {
  /** The identifier came from an error response. */
  readonly isRefused?: boolean;
}

type Kind = "byMarker" | "byKey" | "byId";

/** The operations that share one identifier, in the order of indexing. An operation can occur several times. */
export type NameOwners = Readonly<Record<Kind, readonly NameOwner[]>>;

type Words = (text: string) => readonly string[];

const NO_OWNERS: NameOwners = { byMarker: [], byKey: [], byId: [] };

export class NameIndex {
  readonly #wordsIn: Words;
  readonly #wordsOfName: Words;
  readonly #owners = new Map<string, Record<Kind, NameOwner[]>>();
  /**
   * The texts that are not yet indexed. They are hashed and indexed at the next lookup, so that this work does not slow
   * down a burst.
   */
  #waiting: (readonly [Kind, NameOwner, text: string])[] = [];

  /** `wordsIn` splits a searched text into words. `wordsOfName` splits an indexed text. */
  constructor(wordsIn: Words, wordsOfName: Words = wordsIn) {
    this.#wordsIn = wordsIn;
    this.#wordsOfName = wordsOfName;
  }

  /** Indexes an attempt. Call it when the attempt begins, and again with its outcome. */
  note({ reference, key }: NameOwner, outcome: Outcome | null): void {
    const owner = { reference, key };
    if (outcome !== null) {
      const isRefused = outcome.kind === "responded" && meantStatus(outcome) >= 400;
      this.noteIds({ ...owner, isRefused }, textWithIds(outcome));
    } else {
      this.#waiting.push(["byMarker", owner, reference]);
      if (key !== null) this.#waiting.push(["byKey", owner, key]);
    }
  }

  /** Indexes a text that contains ids of this operation, such as a value from its `setup`. */
  noteIds({ reference, key, isRefused }: NameOwner, text: string): void {
    if (text !== "") this.#waiting.push(["byId", { reference, key, ...(isRefused && { isRefused }) }, text]);
  }

  /** Indexes a service-specific form of the operation's key, such as a hash of the user and the key. */
  noteKeyForm({ reference, key }: NameOwner, word: string): void {
    this.#add(word, "byKey", { reference, key });
  }

  /** Returns the matching operations for each word of the text, in order. */
  ownersOf(text: string): readonly NameOwners[] {
    return this.#wordsIn(text).map((word) => this.ownersOfWord(word));
  }

  ownersOfWord(word: string): NameOwners {
    if (this.#waiting.length > 0) this.#catchUp();
    return this.#owners.get(word) ?? NO_OWNERS;
  }

  /** Removes old operations from the index. A shared identifier keeps two of its owners, so that it stays ambiguous. */
  forget(isOld: (reference: string) => boolean): void {
    this.#catchUp();
    const isGone = ({ reference }: NameOwner): boolean => isOld(reference);
    for (const [word, owners] of this.#owners) {
      const { byMarker, byKey, byId } = owners;
      if (byMarker.every(isGone) && byKey.every(isGone) && byId.every(isGone)) this.#owners.delete(word);
      else if (byId.length > 2) owners.byId = byId.filter((one, index) => index < 2 || !isGone(one));
    }
  }

  #catchUp(): void {
    // Caches the words of each text, because duplicate requests have the same texts.
    const known = new Map<string, readonly string[]>();
    for (const [kind, owner, text] of this.#waiting) {
      const words =
        known.get(kind + text) ??
        (kind === "byKey" ? formsOfKey(text) : [text]).flatMap((one) => this.#wordsOfName(one));
      known.set(kind + text, words);
      for (const word of words) this.#add(word, kind, owner);
    }
    this.#waiting = [];
  }

  #add(word: string, kind: Kind, owner: NameOwner): void {
    const owners = this.#owners.get(word) ?? { byMarker: [], byKey: [], byId: [] };
    this.#owners.set(word, owners);
    const last = owners[kind].at(-1);
    const isKnown = last?.reference === owner.reference && last.key === owner.key && last.isRefused === owner.isRefused;
    if (!isKnown) owners[kind].push(owner);
  }
}

/** The parts of a response that may contain the id of a created object. */
export function textWithIds(outcome: Outcome): string {
  return outcome.kind === "responded" ? `${outcome.headers["location"] ?? ""} ${outcome.body.text}` : "";
}
