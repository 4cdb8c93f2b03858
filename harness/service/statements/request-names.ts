/**
 * Finds which request sent a statement, by searching its values for an idempotency key, an operation marker, or a
 * resource id.
 */

import { NameIndex, type NameOwner } from "../../model/run/name-index.ts";
import { namesOfKey } from "../../model/target/key-forms.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { UUID } from "../../model/text/ids.ts";

/** Matches Idemproof's operation markers, UUIDs, and hashes. */
const NAMES = new RegExp(`ip[0-9a-f]{8}-[0-9a-f]{16}|${UUID}|[0-9a-f]{32,128}`, "gi");
/**
 * The minimum length of an id that identifies a request. A shorter id may equal an amount or another value by chance.
 */
const DISTINCT_CHARACTERS = 8;

export interface Sender extends Pick<Attempt, "key" | "reference" | "endpoint"> {
  /** Ids from the operation's `setup` step that no other operation has. */
  readonly ids?: readonly string[];
}

/** The lower-case strings that occur only in this request's statements and rows. */
export function distinctNamesOf({ key, reference, ids = [] }: Sender): readonly string[] {
  const names = [reference, ...(key === null ? [] : namesOfKey(key)), ...ids];
  return names.filter(isDistinct).map((name) => name.toLowerCase());
}

/** The id to which a request's statements are attributed. Duplicates of the request share it. */
export function ownerIn({ key, reference }: NameOwner): string {
  return key ?? reference;
}

export class RequestNames {
  /**
   * Indexes requests by their whole key or marker. So a key that contains another key's UUID does not get that key's
   * statements.
   */
  readonly #index = new NameIndex(wordsIn, (name) => [name.toLowerCase()]);
  readonly #endpoints = new Map<string, string>();
  /** The resource ids of the requests in flight. Ids have no common format, so each needs its own text search. */
  readonly #inFlight = new Set<{ readonly owner: string; readonly ids: readonly string[] }>();

  /** Registers a request before it is sent. Call the returned function when the request has ended. */
  expect(sender: Sender): () => void {
    const owner = ownerIn(sender);
    this.#index.note(sender, null);
    for (const id of sender.ids ?? []) this.#index.noteIds(sender, id);
    this.#endpoints.set(owner, sender.endpoint);
    // Search for a key by its text if it is no longer a UUID, as after it was cut to the contract's length.
    const isOddKey = isDistinct(owner) && owner.search(NAMES) < 0;
    const request = { owner, ids: [...(sender.ids ?? []), ...(isOddKey ? [owner] : [])] };
    if (request.ids.length > 0) this.#inFlight.add(request);
    return () => void this.#inFlight.delete(request);
  }

  endpointOf(owner: string): string {
    return this.#endpoints.get(owner) ?? "";
  }

  ownerOf(values: string): string | null {
    for (const { byMarker, byKey, byId } of this.#index.ownersOf(values)) {
      // If several requests match, choose the latest, because it is most likely still in flight.
      const latest = byMarker.at(-1) ?? byKey.at(-1) ?? byId.at(-1);
      if (latest !== undefined) return ownerIn(latest);
    }
    return this.#onlyOwnerWith((id) => isDistinct(id) && isWordOf(values, id));
  }

  /** Guesses the owner from a short id, such as a serial number. */
  likelyOwnerOf(values: string): string | null {
    return this.#onlyOwnerWith((id) => isWordOf(values, id));
  }

  #onlyOwnerWith(isThere: (id: string) => boolean): string | null {
    const [first = null, second] = new Set(
      [...this.#inFlight].flatMap(({ owner, ids }) => (ids.some(isThere) ? [owner] : [])),
    );
    return second === undefined ? first : null;
  }
}

function wordsIn(values: string): readonly string[] {
  return (
    withBytesAsText(values)
      .match(NAMES)
      ?.map((name) => name.toLowerCase()) ?? []
  );
}

/** Decodes hex values. A stored response often has the type `bytea`, which drivers write as `\x` and hex digits. */
function withBytesAsText(values: string): string {
  return values.replace(
    /\\x((?:[0-9a-f]{2}){16,})/gi,
    (all, hex) => `${all} ${Buffer.from(hex, "hex").toString("latin1")}`,
  );
}

function isDistinct(name: string): boolean {
  return name.length >= DISTINCT_CHARACTERS;
}

/** Whether `id` occurs as a whole value. For example, 12 does not match `$12`, `120`, `1.12`, or a time of day. */
function isWordOf(values: string, id: string): boolean {
  const before = isDistinct(id) ? "" : "(?<![\\w$.-]|\\d:)";
  return (
    values.includes(id) && new RegExp(`${before}${id.replace(/\W/g, "\\$&")}(?![a-zA-Z0-9]|[.:-]\\d)`).test(values)
  );
}
