/**
 * Reads the results of statements that the proxy forwards without holding them. A client may send several before it
 * reads the first result.
 */
import type { StepResult } from "../../store-proxy/held-session.ts";
import type { Message } from "./messages.ts";
import { type Expectation, PostgresResponse } from "./response.ts";

interface Passed {
  /** The number of ReadyForQuery messages expected before this statement's response. */
  earlier: number;
  readonly response: PostgresResponse;
  readonly onResult: (result: StepResult) => void;
}

export class PassedResponses {
  readonly #passed: Passed[] = [];

  expect(earlier: number, expectation: Expectation, onResult: Passed["onResult"]): void {
    this.#passed.push({ earlier, response: new PostgresResponse(expectation), onResult });
  }

  add(one: Message): void {
    const [next] = this.#passed;
    if (next === undefined) return;
    const isLast = next.earlier === 0 && next.response.add(one).isLast;
    if (one.type !== "Z") {
      if (isLast) this.#endNext();
      return;
    }
    // End all responses that are still pending at this ReadyForQuery. After an error, the server skips statements until
    // the Sync.
    while (this.#passed[0]?.earlier === 0) this.#endNext();
    for (const passed of this.#passed) passed.earlier -= 1;
  }

  #endNext(): void {
    const passed = this.#passed.shift();
    passed?.onResult(passed.response.result);
  }
}
