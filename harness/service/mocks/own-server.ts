/** Records the calls to the user's own mock, and its responses. A restore does not reset this record. */
import { randomBytes, randomInt, randomUUID } from "node:crypto";
import type { KeyPlace } from "../../model/target/target-dependencies.ts";
import { isUuid } from "../../model/text/ids.ts";
import type { Incoming, Reply } from "../processor/processor-server.ts";
import { bearsOn, type Subject } from "./call-subject.ts";
import { forwardedReply } from "./declared-routes.ts";

/**
 * The prefix of a key that is always kept. Beyond it, the suffix replaces the end, because providers limit a key's
 * length.
 */
const KEPT_KEY_CHARACTERS = 24;
const SUFFIX_BYTES = 4;

export interface Exchange {
  readonly number: number;
  readonly request: Incoming;
  readonly subject: Subject;
  /** The idempotency key that was sent to the user's mock. */
  readonly sentKey: string | null;
  readonly reply: Reply;
  /** The ids in the call and in its response. */
  readonly names: ReadonlySet<string>;
  /** The server executed the call as a write. */
  readonly isEffect: boolean;
  /** A sentence on why a restored server might have responded differently. */
  readonly doubt: string | undefined;
}

/** The servers by URL, because the environments of a run may share one. */
const servers = new Map<string, { readonly server: OwnServer; users: number }>();

export class OwnServer implements Disposable {
  /** The first response to each call, keyed by the call and the writes that affect it. */
  readonly responses = new Map<string, Exchange>();
  readonly effects: Exchange[] = [];
  /** Hashes of reads and their responses that are reliable, because no other trial can have affected them. */
  readonly certainReads = new Set<string>();
  /** The routes that have returned a successful response at least once. */
  readonly workingRoutes = new Set<string>();
  /**
   * Undefined if the key is in the body or the query. There it may also identify an object, so it must not be changed.
   */
  readonly keyHeader: string | undefined;
  readonly #url: string;
  readonly #keys = new Set<string>();
  readonly #subjects = new Map<string, Subject>();
  #count = 0;

  private constructor(url: string, key: KeyPlace) {
    this.#url = url;
    this.keyHeader = "header" in key ? key.header.toLowerCase() : undefined;
  }

  static at(url: string, key: KeyPlace = { header: "idempotency-key" }): OwnServer {
    const shared = servers.get(url) ?? { server: new OwnServer(url, key), users: 0 };
    shared.users += 1;
    servers.set(url, shared);
    return shared.server;
  }

  send(request: Incoming, key: string | null): Promise<Reply> {
    const headers = { ...request.headers, ...(this.keyHeader && key && { [this.keyHeader]: key }) };
    return forwardedReply(this.#url, { ...request, headers });
  }

  hasSeen(key: string): boolean {
    return this.#keys.has(key);
  }

  /** Returns `key` if the server has not seen it, and otherwise a new key in the same format. */
  unusedKey(key: string): string {
    const unused = this.#keys.has(key) ? otherLike(key) : key;
    this.#keys.add(unused);
    return unused;
  }

  /** Whether no other call so far concerned the same object as this write. */
  isAlone(write: Subject): boolean {
    const names = new Set(write.names);
    const isOther = (call: Subject): boolean => call.digest !== write.digest && bearsOn(write, names, call);
    return !write.hasIdInPath && ![...this.#subjects.values()].some(isOther);
  }

  add(given: Omit<Exchange, "number">): Exchange {
    const exchange = { ...given, number: this.#count++ };
    this.#subjects.set(given.subject.digest, given.subject);
    if (given.isEffect) this.effects.push(exchange);
    if (given.reply.status < 400) this.workingRoutes.add(given.subject.route);
    return exchange;
  }

  [Symbol.dispose](): void {
    const shared = servers.get(this.#url);
    if (shared !== undefined && --shared.users === 0) servers.delete(this.#url);
  }
}

/** Generates a random key or reference in the same format as `key`. */
export function otherLike(key: string): string {
  if (/^\d+$/.test(key)) return key.replace(/\B\d/g, () => String(randomInt(10)));
  const suffix = randomBytes(SUFFIX_BYTES).toString("hex");
  return isUuid(key) ? randomUUID() : key.slice(0, Math.max(KEPT_KEY_CHARACTERS, key.length - suffix.length)) + suffix;
}
