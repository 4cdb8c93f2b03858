/**
 * Records the first attempts of one window when they end. A plain success gets one short line, and any other outcome gets
 * the full ones. The judge reads a short line without building its request.
 */
import type { Journal } from "../../history/journal.ts";
import type { Headers, Micros, Outcome, Responded } from "../../model/target/operation.ts";
import type { OperationNames } from "../../runner/sending/operation-names.ts";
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
  /** By `LoadAttempt.template`. */
  readonly #templates = new Map<string, { readonly template: number; readonly headers: Headers }>();

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  hold(attempt: LoadAttempt, names: OperationNames, from: Micros): HeldAttempt {
    const held = { attempt, names, from };
    this.#open.add(held);
    return held;
  }

  /** `isPlain`: it is a success, and the only attempt of its operation so far. */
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
