/**
 * Tracks the values that link a row to an operation: its marker (the `${operation}` value), its key, and the ids from
 * its setup and responses.
 */
import { NameIndex, type NameOwner } from "../../../model/run/name-index.ts";
import { CLOCK_MARGIN_MS } from "../../../model/run/tolerances.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import { startsWithDate } from "../../../model/text/dates.ts";
import { UUID, UUID_CHARACTERS } from "../../../model/text/ids.ts";

const UUIDS = new RegExp(UUID, "g");
/** Matches a hash or a UUID in plain hex, even after a prefix such as the `\x` of a binary column. */
const HEX = /[0-9a-f]{32,}/gi;
/** Words need at least 12 characters, because shorter ones can match by chance. */
const WORD = /[\w-]{12,}/g;
/** Only this many characters at the start of a text are searched for ids. */
const SEARCHED_CHARACTERS = 16_384;

/** Matches a marker, the unique value of `${operation}`, from any run. */
export const ANY_MARKER = markerOf(null);

function markerOf(runId: string | null): RegExp {
  return new RegExp(`${runId ?? "ip[0-9a-f]{8}"}-[0-9a-fw][0-9a-f]{15}`, "g");
}

/** The words of a text that can be ids. */
export function idsIn(whole: string): readonly string[] {
  const ids: string[] = [];
  for (const word of whole.slice(0, SEARCHED_CHARACTERS).match(WORD) ?? []) {
    // Dates and numeric timestamps are not ids.
    if (!/\d/.test(word) || /^\d{1,15}$/.test(word) || startsWithDate(word)) continue;
    ids.push(word);
    if (word.length > UUID_CHARACTERS) ids.push(...(word.match(UUIDS) ?? []));
    for (const hex of word.match(HEX) ?? []) if (hex.toLowerCase() !== word) ids.push(hex.toLowerCase());
  }
  return ids;
}

export class OperationNames {
  readonly #marker: RegExp;
  readonly #index = new NameIndex(idsIn);
  /** When each operation began, by marker, from `Date.now()`. A setup writes before its operation begins. */
  readonly #beganMs = new Map<string, number>();

  /** If `runId` is null, the markers of all runs count, because shards share the database. */
  constructor(runId: string | null) {
    this.#marker = markerOf(runId);
  }

  /** Call this method when an attempt begins, and again with its outcome. */
  note(attempt: Attempt, outcome: Outcome | null): void {
    this.#index.note(attempt, outcome);
  }

  /** A normal run calls this method before each attempt. A load run does not, because it records its attempts later. */
  noteBegin(reference: string, atMs: number): void {
    this.#beganMs.set(reference, Math.min(atMs, this.#beganMs.get(reference) ?? Infinity));
  }

  /**
   * Whether the operation had begun at `atMs`. Earlier commits never belong to it, even if its response lists their
   * ids.
   */
  hadBegun(reference: string, atMs: number): boolean {
    return (this.#beganMs.get(reference) ?? -Infinity) <= atMs + CLOCK_MARGIN_MS;
  }

  noteSetup(reference: string, value: string): void {
    this.noteBegin(reference, -Infinity);
    this.#index.noteIds({ reference, key: null }, value);
  }

  forget(isOld: (reference: string) => boolean): void {
    this.#index.forget(isOld);
    for (const reference of this.#beganMs.keys()) if (isOld(reference)) this.#beganMs.delete(reference);
  }

  markersIn(text: string): readonly string[] {
    return text.match(this.#marker) ?? [];
  }

  /**
   * Returns the marker of the operation that this key or id belongs to. Undefined if there is none, or if there are
   * several.
   */
  ownerOf(name: string): string | undefined {
    const { byKey, byId } = this.#index.ownersOfWord(name);
    // Prefer an accepted attempt. The rejection of another payload may name the winner's result, and may arrive first.
    const first = byKey[0] ?? byId.find(({ isRefused }) => !isRefused) ?? byId[0];
    if (first === undefined) return undefined;
    // Operations that share a key may correctly get the same response. Attribute the ids in that response to the first
    // operation.
    const sharedKey = byKey.length === 0 ? first.key : null;
    const agrees = ({ reference, key }: NameOwner): boolean =>
      reference === first.reference || (sharedKey !== null && key === sharedKey);
    return byKey.every(agrees) && byId.every(agrees) ? first.reference : undefined;
  }
}
