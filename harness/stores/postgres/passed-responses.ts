/**
 * Reads the results of statements that the proxy forwards without holding them. A client may send several before it
 * reads the first result.
 */
import type { StepResult } from "../../store-proxy/held-session.ts";
import type { Message } from "./messages.ts";
import { type Expectation, PostgresResponse } from "./response.ts";

interface Passed {
  /** How many ReadyForQuery messages come before its response. */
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
    // After an error the server skips everything up to a Sync.
    while (this.#passed[0]?.earlier === 0) this.#endNext();
    for (const passed of this.#passed) passed.earlier -= 1;
  }

  #endNext(): void {
    const passed = this.#passed.shift();
    passed?.onResult(passed.response.result);
  }
}
