/**
 * Tracks the operations that can make calls: when each is in flight at which replica, and which markers and ids belong
 * to it.
 */

import { NameIndex } from "../../model/run/name-index.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { digestsIn, type KeyHash, keyHashOf } from "./key-hashes.ts";
import { namesInText } from "./names.ts";

/** After its client disconnects, a handler is assumed to keep running for this long after its last outgoing call. */
const LINGER_MS = 700;
/** How long an interrupted operation may still make calls, through a retry, a reconciler, or a resumed replica. */
const UNFINISHED_MS = 10_000;

/** Limit for searches for a key's hash formula. Each takes several milliseconds, and most services send no hash. */
const SEARCHES_MAX = 2;

/** The sender to which an outgoing call is attributed: an operation, or its `setup` step. */
export interface Owner {
  readonly reference: string;
  readonly endpoint: string;
  readonly key: string | null;
  /** An id shared by requests that the service may treat as one operation: same user, endpoint, query, and key. */
  readonly scope: string;
  readonly isSetup: boolean;
  /** The user and the path of the request. Absent for a `setup` step. */
  readonly asked?: { readonly caller: string; readonly path: string };
  /** True if the request is meant to fail after its charge, to test compensation. */
  readonly isCompensated?: boolean;
  readonly beganAt: number;
  /** The routes at which one of its calls was executed or declined. */
  readonly decided: Set<string>;
  /** The number of outgoing calls that the operation has made to each route. */
  readonly arrivals: Map<string, number>;
  hasFinalResponse: boolean;
  isAcknowledged: boolean;
  /** The time at which the operation's first attempt ended. */
  landedAt: number;
  lastLandedAt: number;
  /** When an attempt last ended without a response, or with a server error. */
  interruptedAt: number;
  lastCallAt: number;
}

export interface Flight {
  readonly owner: Owner;
  /** Null if any replica can get the request. */
  readonly replica: number | null;
  isOver: boolean;
}

export interface Landing {
  /** How the request ended. `abandoned` means that no response came, so the handler may still be running. */
  readonly kind: "final" | "wait" | "error" | "abandoned";
  readonly isAcknowledged?: boolean;
  /** The text to search for ids: the response, or the values that a `setup` step returned. */
  readonly text: string;
}

export class Owners {
  readonly byReference = new Map<string, Owner[]>();
  readonly names = new NameIndex(namesInText);
  readonly #flights = new Set<Flight>();
  readonly #interrupted = new Set<Owner>();
  readonly #abandoned = new WeakSet<Owner>();
  readonly #keyHashes: KeyHash[] = [];
  /** The number of hash searches, by caller and endpoint. */
  readonly #searches = new Map<string, number>();

  /** True when a load has taken over. It matches calls in another thread, so nothing more is recorded here. */
  isClosed = false;
  /** The time at which the most recent request ended. */
  landedAt = -Infinity;
  /** The id of the operation that was sent since `expectAlone` was called. Undefined unless there was exactly one. */
  alone: string | undefined;
  #expectsAlone = false;

  /**
   * Call this method when all work has ended. Further calls then belong to the next operation, until another one is
   * sent.
   */
  expectAlone(): void {
    this.#expectsAlone = true;
  }

  /** Registers a request that was read from a history, and not seen in flight. */
  noteSent({ reference, endpoint, key, caller, request: { path } }: Attempt): void {
    if (this.byReference.has(reference)) return;
    this.names.note({ reference, key }, null);
    this.#add({ reference, endpoint, key, scope: reference, isSetup: false, asked: { caller, path } }, -Infinity);
  }

  /** Tries to derive the provider key from the client's key. Call it once the operation of a call is known. */
  learnKeyHash({ key, endpoint, asked }: Owner, providerKey: string, names: readonly string[]): void {
    const [digest] = digestsIn(namesInText(providerKey));
    if (key === null || asked === undefined || digest === undefined) return;
    const subject = `${asked.caller} ${endpoint}`;
    const searches = this.#searches.get(subject) ?? 0;
    if (searches >= SEARCHES_MAX || this.names.ownersOfWord(digest).byKey.length > 0) return;
    this.#searches.set(subject, searches + 1);
    const found = keyHashOf(digest, key, [asked.caller, ...names], [asked.path, endpoint]);
    if (found === null) return;
    this.#keyHashes.push(found);
    for (const owner of [...this.byReference.values()].flat()) this.#noteHashes(owner, [found]);
  }

  #noteHashes(owner: Owner, hashes: readonly KeyHash[]): void {
    if (owner.key !== null) for (const made of hashes) this.names.noteKeyForm(owner, made(owner.key));
  }

  forget(isOld: (reference: string) => boolean): void {
    this.names.forget(isOld);
    for (const reference of this.byReference.keys()) if (isOld(reference)) this.byReference.delete(reference);
  }

  /** Registers a request before it is sent. Call the returned function when the request has ended. */
  request(attempt: Attempt, replica: number | null): (landing: Landing) => void {
    if (this.isClosed) return () => undefined;
    const { operation, reference, endpoint, key, caller, query } = attempt;
    const scope = key === null ? operation : JSON.stringify([caller, endpoint, query, key]);
    const known = this.byReference.get(reference)?.find((one) => one.scope === scope);
    if (known === undefined) this.names.note(attempt, null);
    const asked = { caller, path: attempt.request.path };
    const isCompensated = attempt.payload.kind === "compensated";
    const owner = known ?? this.#add({ reference, endpoint, key, scope, isSetup: false, asked, isCompensated });
    return this.#fly(owner, replica);
  }

  setup(reference: string, endpoint: string, replica: number): (landing: Landing) => void {
    if (this.isClosed) return () => undefined;
    return this.#fly(
      this.#add({ reference, endpoint, key: null, scope: `setup ${reference}`, isSetup: true }),
      replica,
    );
  }

  flightsAt(replica: number | null): readonly Flight[] {
    return [...this.#flights].filter((one) => replica === null || one.replica === null || one.replica === replica);
  }

  /** The interrupted operations that may still call this route, although no client waits for them. */
  lingering(site: string, now: number): readonly Owner[] {
    for (const owner of this.#interrupted)
      if (now - owner.interruptedAt > UNFINISHED_MS) this.#interrupted.delete(owner);
    return [...this.#interrupted].filter(
      (owner) =>
        (!owner.hasFinalResponse && !owner.decided.has(site)) ||
        (this.#abandoned.has(owner) && now - Math.max(owner.interruptedAt, owner.lastCallAt) < LINGER_MS),
    );
  }

  /** Whether a request recently ended with a server error or without a response. */
  get hasInterrupted(): boolean {
    return this.#interrupted.size > 0;
  }

  #add(
    names: Pick<Owner, "reference" | "endpoint" | "key" | "scope" | "isSetup" | "asked" | "isCompensated">,
    beganAt = performance.now(),
  ): Owner {
    const times = {
      beganAt,
      interruptedAt: -Infinity,
      lastCallAt: -Infinity,
      landedAt: Infinity,
      lastLandedAt: -Infinity,
    };
    const state = { decided: new Set<string>(), arrivals: new Map(), hasFinalResponse: false, isAcknowledged: false };
    const owner: Owner = { ...names, ...times, ...state };
    this.byReference.set(names.reference, [...(this.byReference.get(names.reference) ?? []), owner]);
    this.#noteHashes(owner, this.#keyHashes);
    return owner;
  }

  #fly(owner: Owner, replica: number | null): (landing: Landing) => void {
    const flight = { owner, replica, isOver: false };
    this.#flights.add(flight);
    this.alone = this.#expectsAlone || this.alone === owner.reference ? owner.reference : undefined;
    this.#expectsAlone = false;
    return ({ kind, text, isAcknowledged = false }) => {
      this.landedAt = performance.now();
      owner.landedAt = Math.min(owner.landedAt, this.landedAt);
      owner.lastLandedAt = this.landedAt;
      owner.isAcknowledged ||= isAcknowledged;
      flight.isOver = true;
      this.#flights.delete(flight);
      this.names.noteIds(owner, text);
      owner.hasFinalResponse ||= kind === "final";
      if (kind === "final" || kind === "wait") return;
      owner.interruptedAt = performance.now();
      this.#interrupted.add(owner);
      if (kind === "abandoned") this.#abandoned.add(owner);
    };
  }
}
