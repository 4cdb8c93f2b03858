/**
 * The outcomes of one scenario, each kept once. A response keeps only the headers that an invariant may read; the
 * others, such as `date`, differ each time.
 */
import type { Outcome, Responded } from "../../model/target/operation.ts";
import { JsonStore } from "./json-store.ts";
import { SharedTexts } from "./shared-texts.ts";

export class Outcomes {
  readonly #stored = new JsonStore<Outcome>();

  /**
   * Returns the index of the outcome, and adds the outcome if it is new. `headers` names the response headers to keep.
   * Null keeps all.
   */
  indexOf(outcome: Outcome, headers: readonly string[] | null): number {
    return this.#stored.indexOf(outcome.kind === "responded" ? withHeaders(outcome, headers) : outcome);
  }

  /** All outcomes as objects, by index. */
  all(): readonly Outcome[] {
    const texts = new SharedTexts();
    // Intern the body, because invariants compare it with the bodies of its replays many times.
    return this.#stored
      .all()
      .map((one) =>
        one.kind === "responded" ? { ...one, body: { ...one.body, text: texts.share(one.body.text) } } : one,
      );
  }

  /** Frees the deduplication index. Outcomes that are added later are stored again. */
  close(): void {
    this.#stored.close();
  }
}

function withHeaders(response: Responded, names: readonly string[] | null): Responded {
  // Returns the result of a command (`exitCode`) unchanged, because it has no headers to filter.
  if (names === null || response.exitCode !== undefined) return response;
  const { kind, status, headers, body, learned } = response;
  const kept: Record<string, string> = {};
  for (const name of names) {
    const value = headers[name];
    if (value !== undefined) kept[name] = value;
  }
  return {
    kind,
    status,
    headers: kept,
    body,
    ...(learned && { learned }),
    ...(response.isThrottled && { isThrottled: true }),
  };
}
