/** Writes the user's answers to the findings of a run into the target file, its snapshot, or its known failures. */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { unicodeText } from "../../core/file-encodings.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import type { Answer, NumberedFinding } from "../../report/numbered.ts";
import { reportsIn } from "../../report/parts/report-parts.ts";
import type { Report } from "../../report/report.ts";
import { keysIn, withComment, withSetting } from "../../target-file/edit-setting.ts";
import { newMistakeIn } from "../../target-file/target-file.ts";
import { knownPathsOf } from "../failures/known-reports.ts";
import { routeGroupsOf } from "../reports/save-snapshots.ts";
import { shownPath } from "../reports/shown-path.ts";
import { storedRun } from "../stored-run.ts";
import { type FoundTarget, targetOfReport } from "../target/target-of-report.ts";
import { KNOWN_FILE, KNOWN_KEY_COMMENT, remainingFailures, withKnownFailure } from "./known-failure.ts";
import { readSnapshot, snapshotPathOf } from "./snapshot-file.ts";
import { withTodaysBehaviour } from "./todays-behaviour.ts";

export interface Decision {
  readonly finding: NumberedFinding;
  readonly answer: Answer;
  readonly reason?: string | undefined;
}

export interface Change {
  readonly path: string;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** The new content of each file, by path. No file is written until all decisions have been applied to these drafts. */
type Drafts = Map<string, Buffer>;

/** Applies the decisions, and returns the changed lines. `path` is the report's file, with its history beside it. */
export async function accept(report: Report, path: string, decisions: readonly Decision[]): Promise<readonly Change[]> {
  const target = await targetOfReport(reportsIn(report)[0] ?? report);
  if (target === undefined)
    throw new Failure(
      "usage",
      `found no target file for ${report.target}, so nothing was accepted. Run this command in the folder in which the run was started`,
    );
  const drafts: Drafts = new Map();
  const folder = report.whole?.parts.find(({ name }) => name === "journeys")?.folder ?? "";
  const needsHistory = decisions.some(
    ({ answer, finding }) => answer.line === undefined && (answer.word !== "known" || "question" in finding),
  );
  const stored = needsHistory ? await storedRun(join(dirname(path), folder, "history.ndjson")) : undefined;
  const { judgement } = stored ?? {};
  for (const { finding, answer, reason } of decisions) {
    if (answer.line !== undefined) await addSetting(drafts, target, answer.line, reason);
    else if (answer.word === "known") {
      const [file = join(target.directory, KNOWN_FILE)] = knownPathsOf(target);
      // The saved report has a question in place of the failures of an incomplete repair. The history still has them.
      const whole = "failure" in finding ? report : (stored?.report ?? report);
      for (const failure of "failure" in finding ? [finding.failure] : remainingFailures(whole, answer.subject))
        drafts.set(file, Buffer.from(withKnownFailure(file, await textOf(drafts, file), whole, failure, reason)));
      if (target.file.known === undefined) await addSetting(drafts, target, `known: ${KNOWN_FILE}`, KNOWN_KEY_COMMENT);
    } else {
      const groups = judgement ? routeGroupsOf(judgement) : [];
      for (const group of groups.filter(({ facts }) => facts.route === answer.subject)) {
        const file = await snapshotPathOf(target, group);
        const old = drafts.get(file)?.toString() ?? readSnapshot(file);
        const own = groups.filter(({ facts }) => facts.journey === group.facts.journey);
        const text = withTodaysBehaviour(old, own, answer);
        const unexplained = old ?? /^logs:.*/m.exec(text)?.[0] ?? "";
        drafts.set(file, Buffer.from(withComment(unexplained, text, reason)));
      }
    }
  }
  const draft = drafts.get(target.path);
  const undone = decisions.find(({ answer: { line } }) => line && draft && !withSetting(draft, line)?.equals(draft));
  if (undone)
    throw new Failure(
      "usage",
      `a later answer would replace \`${undone.answer.line}\`, so nothing was accepted. Give only one of the two`,
    );
  const edits = await Promise.all([...drafts].map(([file, content]) => editOf(file, content)));
  const changed = edits.filter(({ removed, added }) => removed.length + added.length > 0);
  replaceFiles(changed);
  return changed.map(({ path: file, removed, added }) => ({ path: shownPath(file), removed, added }));
}

async function addSetting(drafts: Drafts, { path }: FoundTarget, line: string, comment?: string): Promise<void> {
  const before = drafts.get(path) ?? (await readFile(path));
  const bytes = withSetting(before, line, comment);
  if (bytes === undefined) throw new Failure("usage", `${path}: cannot edit this file safely. Add \`${line}\` to it`);
  const mistake = newMistakeIn(keysIn(unicodeText(before)), keysIn(unicodeText(bytes)));
  if (mistake) throw new Failure("usage", `${path}: \`${line}\` does not fit, so nothing was accepted. ${mistake}`);
  drafts.set(path, bytes);
}

async function textOf(drafts: Drafts, path: string): Promise<string | undefined> {
  const bytes = drafts.get(path) ?? (existsSync(path) ? await readFile(path) : undefined);
  return bytes && unicodeText(bytes);
}

async function editOf(path: string, content: Buffer): Promise<Change & { readonly content: Buffer }> {
  const linesOf = (text = ""): readonly string[] => text.split(/[\r\n]+/).map((line) => line.replace(/,$/, ""));
  const [before, after] = [linesOf(await textOf(new Map(), path)), linesOf(unicodeText(content))];
  return { path, content, removed: surplusOf(before, after), added: surplusOf(after, before) };
}

/** `lines` minus `others`. Each of the `others` removes only one line, because two settings may have equal lines. */
function surplusOf(lines: readonly string[], others: readonly string[]): readonly string[] {
  const rest = [...lines];
  for (const line of others) if (rest.includes(line)) rest.splice(rest.indexOf(line), 1);
  return rest;
}
