/** Keeps the history of the merge base, so that the next push of a pull request need not start it. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { fewNames } from "../../../report/reporters/few-names.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { judgedFile } from "../../judge/judged-file.ts";
import { reportOf } from "../../reports/run-report.ts";
import type { Present, RunInputs } from "../../resume/run-inputs.ts";
import { groupsOf, type Judged } from "../base-work.ts";
import { wholeResult } from "../comparison.ts";
import { changesSince } from "./base-inputs.ts";
import { entriesOf, keepEntry, markUsed } from "./cache-folder.ts";

interface ResultNote {
  readonly inputs: RunInputs;
  /** The work that the history has, as `piecesOf` names it. */
  readonly pieces: readonly string[];
  /** The report's notes on how the base ran. */
  readonly notes: readonly string[];
}

type Found = { readonly base: Judged; readonly notes: readonly string[] } | { readonly whyNot: string | undefined };

export class KeptResults {
  readonly #subject: unknown;
  readonly #present: Present;

  /** `subject` names the project and the commit. */
  constructor(subject: unknown, present: Present) {
    this.#subject = ["result", subject];
    this.#present = present;
  }

  /** `whyNot` is undefined if this commit has no result at all. */
  async find(wanted: readonly string[]): Promise<Found> {
    let whyNot: string | undefined;
    for (const { path, note, content } of entriesOf<ResultNote>(this.#subject)) {
      const changed = changesSince(note.inputs, this.#present);
      const hasAll = wanted.every((piece) => note.pieces.includes(piece));
      whyNot ??= changed.length > 0 ? `${fewNames(changed)} changed` : "this run needs further trials";
      if (changed.length > 0 || !hasAll) continue;
      markUsed(path);
      return { base: await judged(content), notes: note.notes };
    }
    return { whyNot };
  }

  /** `history` is the path of a whole result's file. */
  async keep(history: string, facts: Omit<ResultNote, "inputs">): Promise<void> {
    const note: ResultNote = { inputs: this.#present.inputs, ...facts };
    keepEntry(this.#subject, note, await readFile(history));
  }
}

/** Whether the base has played all its work. If it has lost a route that the branch could test, another start may get further. */
export function isWhole(base: Judged, branch: Judged): boolean {
  const isLost = ({ facts: { route, isUnfinished, notTested } }: RouteGroup): boolean =>
    isUnfinished === true ||
    (notTested !== undefined && groupsOf(branch, route).every(({ facts }) => !facts.notTested));
  return wholeResult(base) === base && !groupsOf(base).some(isLost);
}

async function judged(history: Buffer): Promise<Judged> {
  await using reaper = new Reaper();
  const path = join(await reaper.makeDirectory("idemproof-files-"), "history.ndjson");
  await writeFile(path, history);
  const judgement = await judgedFile(path, {});
  return { judgement, report: reportOf(judgement) };
}
