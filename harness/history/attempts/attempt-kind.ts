/**
 * A "kind" holds the fields that a request shares with its retries: all except the id, replica, times, and outcome.
 * Each kind is stored once. Few invariants read the HTTP request, so it is parsed lazily.
 */
import type { Attempt } from "../../model/target/operation.ts";
import type { SharedTexts } from "./shared-texts.ts";

export type AttemptKind = Omit<Attempt, "id" | "replica">;

export class StoredKind implements AttemptKind {
  readonly scenario: Attempt["scenario"];
  readonly operation: Attempt["operation"];
  readonly reference: Attempt["reference"];
  readonly endpoint: Attempt["endpoint"];
  readonly key: Attempt["key"];
  readonly caller: Attempt["caller"];
  readonly query: Attempt["query"];
  readonly payload: Attempt["payload"];
  readonly fingerprint: Attempt["fingerprint"];
  readonly condition: Attempt["condition"];
  readonly malformed: Attempt["malformed"];
  readonly forged: Attempt["forged"];
  readonly persistent: Attempt["persistent"];
  readonly credential: Attempt["credential"];
  readonly signedMsAgo: Attempt["signedMsAgo"];
  readonly #parseRequest: () => Attempt["request"];
  #request: Attempt["request"] | null = null;

  constructor(own: Omit<AttemptKind, "request">, texts: SharedTexts, parseRequest: () => Attempt["request"]) {
    this.scenario = own.scenario;
    this.operation = own.operation;
    this.reference = own.reference;
    // Intern these two strings, because invariants look them up for every attempt.
    this.endpoint = texts.share(own.endpoint);
    this.caller = texts.share(own.caller);
    this.key = own.key;
    this.query = own.query;
    this.payload = own.payload;
    this.fingerprint = own.fingerprint;
    this.condition = own.condition;
    this.malformed = own.malformed;
    this.forged = own.forged;
    this.persistent = own.persistent;
    this.credential = own.credential;
    this.signedMsAgo = own.signedMsAgo;
    this.#parseRequest = parseRequest;
  }

  get request(): Attempt["request"] {
    this.#request ??= this.#parseRequest();
    return this.#request;
  }
}
