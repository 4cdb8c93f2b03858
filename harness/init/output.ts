/** The file that `init` writes. It overwrites only the partial file that it was given, or an unedited draft. */
import { readFile, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { ownCommand } from "../api/own-command.ts";
import { Failure } from "../core/fail.ts";
import { replaceFiles } from "../core/replace-files.ts";
import { shellWord } from "../core/shell-word.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import { NEW_VARIABLES } from "./draft-marks.ts";
import type { InitSource } from "./operations/choices.ts";
import type { PartialFile } from "./partial.ts";
import { leftOutOf, problemsOf } from "./proposal/left-out.ts";
import type { Given, LeftOut } from "./proposal/proposal.ts";
import { draftText, isDraft, isUneditedDraft, type Operation } from "./proposal/target-text.ts";
import { withInitBlocks } from "./start/sandbox.ts";

const STOPPED = "init stopped before it had finished this one";

export class Output {
  readonly path: string;
  readonly #partial: PartialFile | null;
  /** The `init` command that the user can run to complete this file. */
  readonly #next: string;
  #exists: boolean;

  private constructor(path: string, partial: PartialFile | null, exists: boolean, words: readonly string[]) {
    this.path = path;
    this.#next = [ownCommand("init"), ...[path, ...words].map(shellWord)].join(" ");
    this.#partial = partial;
    this.#exists = exists;
  }

  /** `words` holds the arguments that the next `init` needs again, because a draft does not store them. */
  static async at(
    chosen: string | undefined,
    partial: PartialFile | null,
    words: readonly string[] = [],
  ): Promise<Output> {
    const path = chosen ?? partial?.path ?? "target.yaml";
    const facts = await stat(path).catch(() => null);
    const output = new Output(path, partial, facts !== null, words);
    if (facts === null || output.#isPartial || (facts.isFile() && isUneditedDraft(await readFile(path, "utf8"))))
      return output;
    throw new Failure(
      "usage",
      `${path} exists, and is not replaced: name another file with --output, or complete it with \`${output.#next}\``,
    );
  }

  /** The text of the user's partial file. */
  get ownText(): string | undefined {
    return this.#partial?.text;
  }

  get #isPartial(): boolean {
    return this.#partial !== null && resolve(this.#partial.path) === resolve(this.path);
  }

  async save(text: string): Promise<void> {
    const advice = "name another file with --output";
    replaceFiles([{ path: this.path, content: text, mustBeNew: !this.#exists, advice }]);
    this.#exists = true;
  }

  /**
   * Writes a draft. Of the operations that `init` chose, all but the first are commented out, because each would need
   * its own fix.
   */
  async leaveDraft(
    given: Given,
    { candidates, leftOut = [], webhooks = [] }: Pick<InitSource, "candidates" | "leftOut" | "webhooks">,
    notes: readonly string[],
    comments: readonly Operation[] = [],
    problems: readonly LeftOut[] = [],
  ): Promise<void> {
    const kept = candidates.filter(({ isNamed }, index) => isNamed || index === 0);
    const operations = kept.map(({ name, samples }) => ({ name, sample: samples[0] }));
    const others = [
      ...leftOutOf(
        candidates.filter((one) => !kept.includes(one)),
        problems.map(({ line, why }) => ({ line, why: withoutEnvironment(why) })),
        STOPPED,
      ),
      ...leftOut.filter(({ line }) => !candidates.some((one) => one.line === line)),
      ...webhooks.map(({ line }) => ({ line, why: STOPPED })),
    ];
    const key = candidates[0]?.isKeyAssumed === false ? candidates[0].key : null;
    await this.save(
      draftText(given, [...operations, ...comments], key, notes.map(withoutEnvironment), this.#partial?.text, others),
    );
  }

  /** Writes a draft after Ctrl-C, unless that would overwrite the user's file. Resolves to `error` unchanged. */
  async interrupted(error: unknown, given: Given, source: InitSource): Promise<unknown> {
    if (!(error instanceof Error) || error.name !== "AbortError" || this.#isPartial) return error;
    await this.leaveDraft(given, source, ["init was interrupted", ...source.notes]);
    process.stderr.write(`wrote a draft to ${this.path}. To go on: ${this.#next}\n`);
    return error;
  }

  /** Writes a draft. Resolves to the failure, extended with instructions on how to continue. */
  async failure(
    error: Failure,
    given: Given,
    source: Pick<InitSource, "candidates" | "notes" | "leftOut" | "webhooks">,
  ): Promise<Failure> {
    const cause = await withInitBlocks(error, given);
    const facts = { cause, service: error.service };
    const followedBy = (...lines: readonly string[]): Failure =>
      new Failure(error.code, (guess) => [withoutEnvironment(cause.wording(guess)), ...lines].join("\n  "), facts);
    // Keep a finished target file unchanged. One failing test must not turn it back into a draft.
    if (given.journeys && this.#isPartial && !isDraft(this.ownText ?? ""))
      return followedBy(`${this.path} was not changed`);
    // Uses only the headline. The service's last log lines may contain anything, so they stay out of the file.
    const fix = `FIX: ${cause.headline.replace(/:$/, ": see the terminal")}`;
    const ways = [...cause.blocks.flatMap(({ text }) => text.split("\n")), ...cause.ways].map((line) => line.trim());
    // Only the sandbox, the address check, and the database check suggest such fixes (`ways`).
    const marks = ways.length > 0 ? [NEW_VARIABLES] : [];
    await this.leaveDraft(given, source, [fix, ...ways, ...marks, ...source.notes], [], problemsOf(error));
    const next = `wrote a draft to ${this.path}. Fix this one thing, there or in the project, then: ${this.#next}`;
    return followedBy(...source.notes, next);
  }
}
