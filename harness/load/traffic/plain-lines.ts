/**
 * Records each operation's first attempt when it ends. A success without other attempts gets one compact history line,
 * which the judge can read without rebuilding the request. Any other outcome gets the full lines.
 */
import type { Journal } from "../../history/journal.ts";
import type { Headers, Micros, Outcome, Responded } from "../../model/target/operation.ts";
import type { OperationNames } from "../../service/sending/built-attempt.ts";
import { bodyJson, completedLine, headersJson, invokedLine } from "./attempt-lines.ts";
import type { LoadAttempt } from "./request-template.ts";

export interface HeldAttempt {
  readonly attempt: LoadAttempt;
  readonly names: OperationNames;
  readonly from: Micros;
}

export class PlainLines {
  readonly #journal: Journal;
  readonly #open = new Set<HeldAttempt>();
  /** The templates already written to this history, keyed by `LoadAttempt.template`. */
  readonly #templates = new Map<string, { readonly template: number; readonly headers: Headers }>();

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  hold(attempt: LoadAttempt, names: OperationNames, from: Micros): HeldAttempt {
    const held = { attempt, names, from };
    this.#open.add(held);
    return held;
  }

  /** Records the attempt's outcome. `isPlain` is true if it succeeded, and is its operation's only attempt so far. */
  end(held: HeldAttempt, at: Micros, outcome: Outcome, isPlain: boolean): void {
    const isOpen = this.#open.delete(held);
    if (isOpen && isPlain && outcome.kind === "responded") {
      this.#writeShort(held, at, outcome);
      return;
    }
    if (isOpen) this.#journal.recordText(invokedLine(held.from, held.attempt.text));
    this.#journal.recordText(completedLine(at, held.attempt.id, outcome));
  }

  /**
   * Records the attempts that are still in flight, because they may yet take effect. Call it before the window closes.
   */
  writeOpen(): void {
    // Skips a broken journal without throwing. Its error has already ended the load, and the reports must still be
    // written.
    if (this.#journal.isWritable)
      for (const { from, attempt } of this.#open) this.#journal.recordText(invokedLine(from, attempt.text));
    this.#open.clear();
  }

  /** Builds the JSON by hand. The names contain nothing that needs escaping. */
  #writeShort({ attempt, names, from }: HeldAttempt, at: Micros, { status, headers, body }: Responded): void {
    let known = this.#templates.get(attempt.template);
    if (known === undefined) {
      known = { template: this.#templates.size, headers };
      this.#templates.set(attempt.template, known);
      this.#journal.record({ type: "template", at, template: known.template, attempt: attempt.template, headers });
    }
    const number = attempt.number === null ? "" : `,"${attempt.number}"`;
    const all = `["${attempt.id}","${names.operation}","${names.reference}","${names.uuid}"${number}]`;
    const own = headers === known.headers ? "" : `,"headers":${headersJson(headers)}`;
    this.#journal.recordText(
      `{"type":"plain","at":${at},"from":${from},"template":${known.template},"names":${all},"status":${status}${own},"body":${bodyJson(body)}}`,
    );
  }
}
