/** The file that `init` writes. It overwrites only the partial file that it was given, or an unedited draft. */
import { readFile, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { ownCommand } from "../api/own-command.ts";
import { Failure } from "../core/fail.ts";
import { replaceFiles } from "../core/replace-files.ts";
import { shellWord } from "../core/shell-word.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import { type DraftedRequests, NEW_VARIABLES, requestsMark } from "./draft-marks.ts";
import type { PartialFile } from "./partial.ts";
import type { Given } from "./proposal/proposal.ts";
import { draftText, isDraft, isUneditedDraft } from "./proposal/target-text.ts";
import { withInitBlocks } from "./start/sandbox.ts";

export class Output {
  readonly path: string;
  readonly #partial: PartialFile | null;
  /** The `init` command that the user can run to complete this file. */
  readonly #next: string;
  readonly #requests: DraftedRequests | null;
  #exists: boolean;
  #isComplete = false;

  private constructor(
    path: string,
    partial: PartialFile | null,
    exists: boolean,
    words: readonly string[],
    requests: DraftedRequests | null,
  ) {
    this.#requests = requests;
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
    requests: DraftedRequests | null = null,
  ): Promise<Output> {
    const path = chosen ?? partial?.path ?? "target.yaml";
    const facts = await stat(path).catch(() => null);
    const output = new Output(path, partial, facts !== null, words, requests);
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

  /** Whether this `init` has written a file that is no draft. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  get #isPartial(): boolean {
    return this.#partial !== null && resolve(this.#partial.path) === resolve(this.path);
  }

  async save(text: string): Promise<void> {
    const advice = "name another file with --output";
    replaceFiles([{ path: this.path, content: text, mustBeNew: !this.#exists, advice }]);
    this.#exists = true;
    this.#isComplete = !isDraft(text);
  }

  async leaveDraft(given: Given, notes: readonly string[]): Promise<void> {
    const marks = this.#requests === null ? [] : [requestsMark(this.#requests)];
    await this.save(draftText(given, [...notes.map(withoutEnvironment), ...marks], this.#partial?.text));
  }

  /** Writes a draft. Resolves to the failure, extended with instructions on how to continue. */
  async failure(error: Failure, given: Given, notes: readonly string[]): Promise<Failure> {
    const cause = await withInitBlocks(error, given);
    const facts = { cause, service: error.service };
    const followedBy = (...lines: readonly string[]): Failure =>
      new Failure(error.code, (guess) => [withoutEnvironment(cause.wording(guess)), ...lines].join("\n  "), facts);
    // Keep a finished target file unchanged. One failing test must not turn it back into a draft.
    if (given.own?.["journeys"] !== undefined && this.#isPartial && !isDraft(this.ownText ?? ""))
      return followedBy(`${this.path} was not changed`);
    // Uses only the headline. The service's last log lines may contain anything, so they stay out of the file.
    const fix = `FIX: ${cause.headline.replace(/:$/, ": see the terminal")}`;
    const ways = [...cause.blocks.flatMap(({ text }) => text.split("\n")), ...cause.ways].map((line) => line.trim());
    // Only the sandbox, the address check, and the database check suggest such fixes (`ways`).
    const marks = ways.length > 0 ? [NEW_VARIABLES] : [];
    await this.leaveDraft(given, [fix, ...ways, ...marks, ...notes]);
    const next = `wrote a draft to ${this.path}. Fix this one thing, there or in the project, then: ${this.#next}`;
    return followedBy(...notes, next);
  }
}
