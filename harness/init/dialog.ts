/** The questions that `init` asks on a terminal. With `--yes`, or without a terminal, it uses the default answers. */

import { createInterface, type Interface } from "node:readline";
import { headerOf } from "../api/target/direct-target.ts";
import { interruption } from "../api/terminal/interruption.ts";
import { Failure } from "../core/fail.ts";
import type { Candidate, Written } from "../http/samples/sample.ts";
import { oneLine } from "../http/shown-response.ts";
import { withBody, withoutKey } from "../operations/detect/given-request.ts";
import type { KeylessOperation, ProposedOperation, ProposedTables, Question } from "./proposal/proposal.ts";
import { questionText } from "./proposal/table-lines.ts";

const ANSWERS = ["count", "ignore", "open"] as const;

export class Dialog implements Disposable {
  readonly #isAccepted: boolean;
  readonly #terminal: Interface | null;
  readonly #lines: AsyncIterator<string> | undefined;
  #hasNoHeader = false;

  constructor(isAccepted: boolean) {
    this.#isAccepted = isAccepted;
    // `terminal: false` leaves line editing to the terminal, so that Ctrl-C still sends a signal between two questions.
    this.#terminal =
      !isAccepted && process.stdin.isTTY
        ? createInterface({ input: process.stdin, terminal: false, signal: interruption() })
        : null;
    this.#lines = this.#terminal?.[Symbol.asyncIterator]();
  }

  /** Lets the user choose items from a list that was printed with numbers, starting at 1. */
  choose<Item>(all: readonly Item[], proposed: readonly Item[]): Promise<readonly Item[]> {
    const numbers = proposed.map((one) => all.indexOf(one) + 1).join(" ");
    return this.#ask(`Which operations? [${numbers}]`, proposed, (response) => {
      const chosen = wordsOf(response).map((word) => all[Number(word) - 1]);
      if (chosen.every((one) => one !== undefined)) return chosen;
      throw new Failure("usage", `expected numbers from 1 to ${all.length}`);
    });
  }

  body(candidate: Candidate): Promise<Candidate> {
    const [sample] = candidate.samples;
    return this.#ask(`Body of ${candidate.line}? [${sample.body}]`, candidate, (response) => ({
      ...candidate,
      samples: [withoutKey(withBody(sample, response), candidate.key)],
    }));
  }

  async outcome(operation: ProposedOperation): Promise<ProposedOperation> {
    const { outcome } = operation.lines;
    const fields = Object.keys(outcome.value);
    if (fields.length === 0) return operation;
    return this.#ask(
      `Which fields change the outcome of ${operation.line}? [${fields.join(" ")}]`,
      operation,
      (response) => {
        const chosen = response === "none" ? [] : wordsOf(response);
        if (!chosen.every((field) => fields.includes(field)))
          throw new Failure("usage", "expected some of these fields, or none");
        const value = Object.fromEntries(chosen.map((field) => [field, outcome.value[field]]));
        return { ...operation, lines: { ...operation.lines, outcome: { ...outcome, value } } };
      },
    );
  }

  /** Asks whether a repeated request should take effect only once. Only the owner of the service knows that. */
  async once(operation: KeylessOperation): Promise<KeylessOperation> {
    const { line, question } = operation;
    if (question === undefined || !(await this.confirm(`${line}: ${question}`))) return operation;
    return { ...operation, whyOff: undefined };
  }

  /** Asks whether to count or ignore each unclear write. A question without an answer stays open. */
  async writes(tables: ProposedTables): Promise<ProposedTables> {
    if (this.#lines === undefined) return tables;
    const sorted: Record<(typeof ANSWERS)[number], Question[]> = { count: [], ignore: [], open: [] };
    for (const question of tables.open ?? []) {
      process.stderr.write(`${questionText(question)}\n`);
      const answer = await this.#ask(`Count or ignore ${question.name}? [open]`, "open", (response) => {
        const word = ANSWERS.find((one) => one.startsWith(response.toLowerCase()));
        if (word !== undefined) return word;
        throw new Failure("usage", "expected count, ignore, or open");
      });
      sorted[answer].push(question);
    }
    const namesIn = (questions: readonly Question[]) => questions.map(({ name }) => name);
    return { ...tables, count: namesIn(sorted.count), ignore: namesIn(sorted.ignore), open: sorted.open };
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

  /**
   * Asks for credentials after the service refused a request. `asked` is a login with `${env:NAME}` in place of each
   * answer. Returns null if the user gives no credentials.
   */
  async caller(refusal: string, asked: Written | undefined): Promise<Written | null> {
    if (this.#lines === undefined || this.#hasNoHeader) return null;
    process.stderr.write(`${oneLine(refusal)}\n`);
    process.stderr.write("the file will hold your answers as they are. For a real secret, write ${env:NAME}\n");
    if (asked?.["login"] === undefined) {
      const caller = await this.#ask(
        "Which header identifies a user, such as authorization: Bearer abc? [none]",
        null,
        (response) => {
          const line =
            response.includes(":") && !response.startsWith("Bearer ")
              ? response
              : `authorization: Bearer ${response.replace(/^Bearer /, "")}`;
          const [name, value] = headerOf(line);
          return { headers: { [name.toLowerCase()]: value } } as Written | null;
        },
      );
      this.#hasNoHeader = caller === null;
      return caller;
    }
    let text = JSON.stringify(asked);
    for (const name of new Set(text.match(/(?<=\$\{env:IDEMPROOF_AUTH_)\w+/g))) {
      const answer = await this.#ask(`Which ${name.toLowerCase().replace("_", " ")} for the login? [none]`, "", String);
      if (answer === "") return null;
      text = text.replaceAll(`\${env:IDEMPROOF_AUTH_${name}}`, () => JSON.stringify(answer).slice(1, -1));
    }
    return JSON.parse(text) as Written;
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

function wordsOf(response: string): readonly string[] {
  return [...new Set(response.split(/[\s,]+/))];
}
