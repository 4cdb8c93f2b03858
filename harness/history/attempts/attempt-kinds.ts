/**
 * Stores each kind of attempt of a scenario once, as the bytes that the journal writes for it. A byte comparison then
 * shows whether a history line has a known kind.
 */
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { type AttemptKind, StoredKind } from "./attempt-kind.ts";
import { ByteStore } from "./byte-store.ts";
import { BEFORE, END, kindOnLine, REPLICA, REQUEST } from "./kind-on-line.ts";
import { isPlain, type LineCursor } from "./line-cursor.ts";
import { SharedTexts } from "./shared-texts.ts";

/** The byte offsets of one kind in the store. The replica number is omitted; its position is `replicaAt`. */
interface Stored {
  readonly index: number;
  readonly from: number;
  readonly replicaAt: number;
  readonly requestAt: number;
  readonly until: number;
}

export interface Found {
  readonly index: number;
  readonly replica: number;
}

type BeforeReplica = Pick<
  AttemptKind,
  "scenario" | "operation" | "reference" | "endpoint" | "key" | "caller" | "query"
>;
type AfterReplica = Omit<AttemptKind, keyof BeforeReplica | "request">;

/**
 * The maximum number of kinds cached in parsed form, which is enough for one window of a load test. Beyond that, memory
 * matters more than speed.
 */
const PARSED_MAX = 4_096;

export class AttemptKinds {
  /** Parsed kinds by index. `all` clears this cache. */
  readonly #parsed = new Map<number, object>();
  readonly #bytes = new ByteStore();
  readonly #stored: Stored[] = [];
  /** The stored kinds, by the hash of the operation's name. */
  readonly #byOperation = new Map<number, Stored[]>();

  /** The index of the attempt's kind, which is added if it is new. */
  indexOf(attempt: Attempt): number {
    const { scenario, operation, reference, endpoint, key, caller, query } = attempt;
    const { payload, fingerprint, condition, malformed, forged, persistent, credential, signedMsAgo } = attempt;
    const { method, path, headers, body } = attempt.request;
    const before: BeforeReplica = { scenario, operation, reference, endpoint, key, caller, query };
    const after: AfterReplica = {
      payload,
      fingerprint,
      condition,
      malformed,
      forged,
      persistent,
      credential,
      signedMsAgo,
    };
    const from = this.#bytes.end;
    this.#bytes.add(`${BEFORE}${membersOf(before)}${REPLICA}`);
    const replicaAt = this.#bytes.end;
    this.#bytes.add(`,${membersOf(after)}`);
    const requestAt = this.#bytes.end;
    this.#bytes.add(`${REQUEST}${JSON.stringify({ method, path, headers, body })}${END}`);
    const added = { index: this.#stored.length, from, replicaAt, requestAt, until: this.#bytes.end };
    const known = this.#withHash(hashOf(operation)).find((one) => this.#isSame(one, added));
    if (known === undefined) return this.#keep(added, operation);
    this.#bytes.cut(from);
    return known.index;
  }

  /**
   * Looks up the kind of the attempt on a line, and adds the kind if it is new. The cursor must be after the attempt's
   * id. `operationAt` is the expected offset of the operation's name. Returns null if the line is not in the journal's
   * exact format.
   */
  indexOnLine(cursor: LineCursor, scenario: string, operationAt: number): Found | null {
    const { at } = cursor;
    for (const { index, from, replicaAt, until } of this.#byOperation.get(hashOnLine(cursor, operationAt)) ?? NONE) {
      cursor.at = at;
      if (!cursor.skipStored(this.#bytes, from, replicaAt)) continue;
      const replica = cursor.integer();
      if (replica >= 0 && cursor.skipStored(this.#bytes, replicaAt, until) && cursor.at === cursor.until) {
        return { index, replica };
      }
    }
    cursor.at = at;
    return this.#addFromLine(cursor, scenario);
  }

  /** All kinds as objects, by index. */
  all(): readonly AttemptKind[] {
    const texts = new SharedTexts();
    const kinds = this.#stored.map((stored) => {
      const { requestAt, until } = stored;
      return new StoredKind(this.#membersOf(stored), texts, () =>
        JSON.parse(this.#bytes.text(requestAt + REQUEST.length, until - END.length)),
      );
    });
    this.#parsed.clear();
    return kinds;
  }

  /** Frees the deduplication index. Attempts can still be added, but their kinds are stored again. */
  close(): void {
    this.#byOperation.clear();
    this.#bytes.trim();
  }

  #membersOf({ index, from, replicaAt, requestAt }: Stored): Omit<AttemptKind, "request"> {
    const parsed = this.#parsed.get(index);
    if (parsed !== undefined) return parsed as Omit<AttemptKind, "request">;
    const before = this.#bytes.text(from + BEFORE.length, replicaAt - REPLICA.length);
    return JSON.parse(`{${before}${this.#bytes.text(replicaAt, requestAt)}}`);
  }

  #addFromLine(cursor: LineCursor, scenario: string): Found | null {
    const { bytes, at, until } = cursor;
    const found = kindOnLine(cursor, scenario);
    // Accept only plain ASCII names, because `hashOnLine` and `hashOf` would disagree on any other name.
    if (found === null || !isPlain(found.operation)) return null;
    const from = this.#bytes.end;
    this.#bytes.addBytes(bytes, at, found.replicaFrom);
    const replicaAt = this.#bytes.end;
    this.#bytes.addBytes(bytes, found.replicaUntil, until);
    const end = this.#bytes.end;
    const requestAt = end - (until - found.requestFrom);
    const added = { index: this.#stored.length, from, replicaAt, requestAt, until: end };
    if (added.index < PARSED_MAX && scenario === LOAD_SCENARIO) this.#parsed.set(added.index, found.members);
    return { index: this.#keep(added, found.operation), replica: found.replica };
  }

  #keep(added: Stored, operation: string): number {
    this.#stored.push(added);
    this.#withHash(hashOf(operation)).push(added);
    return added.index;
  }

  #withHash(hash: number): Stored[] {
    const known = this.#byOperation.get(hash) ?? [];
    this.#byOperation.set(hash, known);
    return known;
  }

  #isSame(one: Stored, other: Stored): boolean {
    return (
      one.replicaAt - one.from === other.replicaAt - other.from &&
      one.until - one.from === other.until - other.from &&
      this.#bytes.isRepeated(one.from, one.until, other.from)
    );
  }
}

const NONE: readonly Stored[] = [];
const QUOTE = 0x22;

/** An object's JSON without its braces. */
function membersOf(value: object): string {
  return JSON.stringify(value).slice(1, -1);
}

function hashOf(name: unknown): number {
  let hash = 0;
  // The name may not be a string if the history was edited by hand.
  if (typeof name !== "string") return hash;
  for (let index = 0; index < name.length; index += 1) hash = hashWith(hash, name.charCodeAt(index));
  return hash;
}

/** The hash of the name that begins at `from`, if the name is plain ASCII. */
function hashOnLine({ bytes, until }: LineCursor, from: number): number {
  let hash = 0;
  for (let at = from; at < until; at += 1) {
    const byte = bytes[at] ?? QUOTE;
    if (byte === QUOTE) break;
    hash = hashWith(hash, byte);
  }
  return hash;
}

function hashWith(hash: number, code: number): number {
  return (31 * hash + code) & 0x3fffffff;
}
