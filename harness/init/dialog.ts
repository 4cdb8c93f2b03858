/** The questions that `init` asks on a terminal. With `--yes`, or without a terminal, it uses the default answers. */

import { createInterface, type Interface } from "node:readline";
import { interruption } from "../api/terminal/interruption.ts";
import { Failure } from "../core/fail.ts";
import { oneLine } from "../http/shown-response.ts";

export class Dialog implements Disposable {
  readonly #isAccepted: boolean;
  readonly #terminal: Interface | null;
  readonly #lines: AsyncIterator<string> | undefined;

  constructor(isAccepted: boolean) {
    this.#isAccepted = isAccepted;
    // `terminal: false` leaves line editing to the terminal, so that Ctrl-C still sends a signal between two questions.
    this.#terminal =
      !isAccepted && process.stdin.isTTY
        ? createInterface({ input: process.stdin, terminal: false, signal: interruption() })
        : null;
    this.#lines = this.#terminal?.[Symbol.asyncIterator]();
  }

  /** True if the questions are asked interactively on a terminal. */
  get isAsking(): boolean {
    return this.#terminal !== null;
  }

  /** The user can give permission, either on a terminal or with `--yes`. */
  get mayAllow(): boolean {
    return this.#isAccepted || this.#terminal !== null;
  }

  /** Prints what is about to happen, and asks for permission. Throws if there is neither a terminal nor `--yes`. */
  async allows(announcement: string): Promise<boolean> {
    if (!this.mayAllow) throw new Failure("usage", `${announcement}. To allow this without a terminal, add --yes`);
    process.stderr.write(`${announcement}\n`);
    return this.#isAccepted || this.confirm("Continue?");
  }

  /** Returns true only if the user types yes. `--yes` does not count. */
  confirm(question: string): Promise<boolean> {
    return this.#ask(`${question} [y/N]`, false, (response) => /^y(es)?$/i.test(response));
  }

  /** Prints why `init` wants to stop, and asks whether to continue. `--yes` does not count as an answer. */
  async insists(reason: string, question: string): Promise<boolean> {
    if (this.#lines !== undefined) process.stderr.write(`\n${reason}\n`);
    return this.confirm(question);
  }

  /** Returns undefined if the user types nothing. */
  optional<Value>(question: string, read: (response: string) => Value): Promise<Value | undefined> {
    return this.#ask(`${question} [skip]`, undefined, read);
  }

  text(question: string, proposed: string): Promise<string> {
    return this.#ask(`${question} [${proposed}]`, proposed, (response) => response);
  }

  /** Asks the question, and parses the answer with `read`. Asks again if `read` throws a `Failure`. */
  async #ask<Value>(question: string, proposed: Value, read: (response: string) => Value): Promise<Value> {
    while (this.#lines !== undefined) {
      process.stderr.write(`${oneLine(question)} `);
      const { done, value } = await this.#lines.next();
      if (done) throw new DOMException("the question got no answer", "AbortError");
      try {
        return value.trim() === "" ? proposed : read(value.trim());
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        process.stderr.write(`${error.message}\n`);
      }
    }
    return proposed;
  }

  [Symbol.dispose](): void {
    this.#terminal?.close();
  }
}
