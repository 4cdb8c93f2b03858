/** The texts by which a row can name an operation: its marker, its key, and the ids of its setup and its responses. */
import { hash } from "node:crypto";
import type { Attempt, Outcome } from "../../model/target/operation.ts";
import { LoneRetries } from "./lone-retries.ts";

export { formsOfKey } from "../../model/target/key-forms.ts";

const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
/** Shorter words can be equal by chance. */
const WORD = /[\w-]{12,}/g;
/** Dates, and times as numbers. */
const TIME = /^(\d{4}-\d\d-\d\d|\d{1,15}$)/;
/** Only this many characters at the start of a text are searched for names. */
const SEARCHED_CHARACTERS = 16_384;

/** The words of a text that can be ids. */
export function idsIn(whole: string): readonly string[] {
  const ids: string[] = [];
  for (const word of whole.slice(0, SEARCHED_CHARACTERS).match(WORD) ?? []) {
    if (!/\d/.test(word) || TIME.test(word)) continue;
    ids.push(word);
    if (word.length > 36) ids.push(...(word.match(UUID) ?? []));
  }
  return ids;
}

export function hashOfKey(key: string): string {
  return hash("sha256", key, "hex");
}

interface Claim {
  readonly reference: string;
  /** Operations with this key may rightly get the same response. */
  readonly key: string | null;
}

export class OperationNames {
  readonly loneRetries = new LoneRetries();
  readonly #marker: RegExp;
  /** Null: several operations have this name, so it names none. */
  readonly #claims = new Map<string, Claim | null>();
  /** Under load, the work on these waits for the next reading. */
  #waiting: (readonly [Attempt, Outcome | null])[] = [];

  constructor(runId: string) {
    this.#marker = new RegExp(`${runId}-[0-9a-f]{16}`, "g");
  }

  /** Call it when an attempt begins, and again with its outcome. */
  note(attempt: Attempt, outcome: Outcome | null): void {
    this.loneRetries.note(attempt, Date.now());
    this.#waiting.push([attempt, outcome]);
  }

  noteSetup(reference: string, value: string): void {
    for (const id of idsIn(value)) this.#claim(id, { reference, key: null });
  }

  markersIn(text: string): readonly string[] {
    return text.match(this.#marker) ?? [];
  }

  /** The marker of the only operation that has this key or id. */
  ownerOf(name: string): string | undefined {
    if (this.#waiting.length > 0) this.#catchUp();
    return this.#claims.get(name)?.reference;
  }

  #catchUp(): void {
    const seen = new Set<string>();
    for (const [{ reference, key }, outcome] of this.#waiting) {
      const text = outcome === null ? key : outcome.kind === "responded" ? outcome.body.text : null;
      if (!text || seen.has(reference + text)) continue;
      seen.add(reference + text);
      if (outcome !== null) for (const id of idsIn(text)) this.#claim(id, { reference, key });
      else for (const id of [...idsIn(text), hashOfKey(text)]) this.#claim(id, { reference, key: null });
    }
    this.#waiting = [];
  }

  #claim(name: string, claim: Claim): void {
    const known = this.#claims.get(name);
    if (known === undefined) this.#claims.set(name, claim);
    else if (known !== null && known.reference !== claim.reference && (known.key === null || known.key !== claim.key)) {
      this.#claims.set(name, null);
    }
  }
}
