/** Stores each kind of attempt of a scenario once. */
import type { Attempt } from "../../model/target/operation.ts";
import { type AttemptKind, StoredKind } from "./attempt-kind.ts";
import { JsonStore } from "./json-store.ts";
import { SharedTexts } from "./shared-texts.ts";

export class AttemptKinds {
  /** `request` is an index of `#requests`, so that a request is parsed only if an invariant reads it. */
  readonly #kinds = new JsonStore<Omit<AttemptKind, "request"> & { readonly request: number }>();
  readonly #requests = new JsonStore<Attempt["request"]>();

  /** The index of the attempt's kind, which is added if it is new. */
  indexOf(attempt: Attempt): number {
    const { method, path, headers, body } = attempt.request;
    // Name each field, so that equal kinds have equal JSON whatever the order of the fields on their lines.
    return this.#kinds.indexOf({
      scenario: attempt.scenario,
      operation: attempt.operation,
      reference: attempt.reference,
      endpoint: attempt.endpoint,
      key: attempt.key,
      caller: attempt.caller,
      query: attempt.query,
      payload: attempt.payload,
      fingerprint: attempt.fingerprint,
      condition: attempt.condition,
      malformed: attempt.malformed,
      forged: attempt.forged,
      persistent: attempt.persistent,
      credential: attempt.credential,
      signedMsAgo: attempt.signedMsAgo,
      request: this.#requests.indexOf({ method, path, headers, body }),
    });
  }

  /** All kinds as objects, by index. */
  all(): readonly AttemptKind[] {
    const texts = new SharedTexts();
    return this.#kinds.all().map(({ request, ...own }) => new StoredKind(own, texts, () => this.#requests.at(request)));
  }

  /** Frees the deduplication indexes. Attempts can still be added, but their kinds are stored again. */
  close(): void {
    this.#kinds.close();
    this.#requests.close();
  }
}
