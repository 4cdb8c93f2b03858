/** Lists the failures that `again` repeats: the open ones, or those of a report that the user names. */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { OpenFailure } from "../api/failures/failure-list.ts";
import { type FailureList, openFailures } from "../api/failures/open-failures.ts";
import { type RecordedViolation, recordedViolation } from "../api/failures/recorded-violation.ts";
import { type SavedFailure, savedFailureOf, savedRoutes } from "../api/failures/saved-failures.ts";
import { readReport, readWholeReport } from "../api/reports/report-file.ts";
import type { GivenAgain } from "../api/target/target-source.ts";
import { escaped } from "../core/escaped.ts";
import { asFailure, Failure } from "../core/fail.ts";
import { firstOfEach, grouped } from "../core/grouped.ts";
import { shellWord } from "../core/shell-word.ts";
import type { RouteGroup } from "../model/run/route-group.ts";
import { numberedCauses } from "../report/numbered.ts";
import { splitId } from "../report/parts/report-parts.ts";
import { PART_NAMES } from "../report/parts/whole.ts";
import type { ToldCause } from "../report/reporters/failures/told-causes.ts";
import { findingOf, findingWith } from "../report/reporters/findings.ts";

export interface Listed {
  readonly failure: Pick<OpenFailure, "finding" | "violation" | "headline">;
  /** The report of its run. */
  readonly path: string;
  /** A `Failure` if its target is gone or has changed. */
  readonly replay: RecordedViolation | Failure;
  /** Set if it can share a run with the other failures of its target. */
  readonly saved?: SavedFailure | undefined;
  /** Its entry among the open failures, and the folder of their list. */
  readonly open?: { readonly directory: string; readonly failure: OpenFailure };
}

/** The open failures of one list, if they belong to `target`. */
export async function listedOpen(
  { directory, failures }: FailureList,
  target: string | undefined,
  given: GivenAgain,
): Promise<readonly Listed[]> {
  const listed: Listed[] = [];
  for (const [run, ofRun] of grouped(failures, (one) => one.run)) {
    const path = join(directory, run, "report.json");
    let routes: readonly RouteGroup[] | undefined;
    for (const failure of ofRun) {
      const open = { directory, failure };
      try {
        const replay = await recordedViolation(path, failure.violation, given);
        if (!isOfTarget(replay.report.target, target)) continue;
        routes ??= await routesBeside(path, replay);
        listed.push({ failure, path, open, replay, saved: savedFailureOf(replay, routes) });
      } catch (error) {
        listed.push({ failure, path, open, replay: asFailure(error) });
      }
    }
  }
  return listed;
}

/** `wanted` is the id of a violation, or the name of a target as in `again --keep shop`. */
export async function firstOpen(target: string | undefined, wanted: string | undefined, given: GivenAgain) {
  const open = (await openFailures()).flatMap(({ directory, failures }) =>
    failures.map(({ run, violation }) => ({ violation, path: join(directory, run, "report.json") })),
  );
  const named = await Promise.all(open.map(async (one) => ({ ...one, target: (await readReport(one.path)).target })));
  const fitting = named.filter(
    (one) => isOfTarget(one.target, target) && (wanted === one.violation || isOfTarget(one.target, wanted)),
  );
  const chosen = fitting.find((one) => one.target === target) ?? fitting[0];
  if (chosen) return recordedViolation(chosen.path, chosen.violation, given);
  const words = [target, wanted].filter(Boolean).join(" ");
  const others = [...new Set(named.map((one) => `again ${shellWord(one.target)} --keep ${one.violation}`))];
  const remedy =
    others.length === 0 ? "Call it in the folder in which a run has failed" : `These are open: ${others.join(", ")}`;
  throw new Failure("usage", `found no open failure${words && ` for ${words}`}. ${remedy}`);
}

/** Also matches the later parts of a target file, which are named `<target>-<part>`. */
function isOfTarget(name: string, target: string | undefined): boolean {
  return target === undefined || name === target || PART_NAMES.some((part) => name === `${target}-${part}`);
}

/**
 * `word` is the number of a failure, or the id of one violation. With `isAlone`, a journey's failure gets runs of its
 * own. Throws a `usage` failure if the report lacks it, or its target is gone or has changed.
 */
export async function listedInReport(
  path: string,
  word: string | undefined,
  given: GivenAgain,
  isAlone: boolean,
): Promise<readonly Listed[]> {
  const cause = word === undefined || /^#?\d+$/.test(word) ? await numberedCause(path, word) : undefined;
  const lead = await listedViolation(path, cause?.lead.id ?? word ?? "", given, isAlone);
  if (cause === undefined || lead.saved) return [lead];
  // A run of its own tests only one route, so it cannot show that the other routes of the failure are fixed.
  const [, ...others] = firstOfEach(
    [cause.lead, ...cause.others.filter(({ route }) => route)],
    ({ operation }) => operation,
  );
  return [lead, ...(await Promise.all(others.map(({ id }) => listedViolation(path, id, given, true))))];
}

async function numberedCause(path: string, word: string | undefined): Promise<ToldCause> {
  const causes = numberedCauses(await readWholeReport(path)).filter(({ number }) => number !== undefined);
  const cause = causes.find(({ number }) => number === Number(word?.replace("#", "")));
  if (cause) return cause;
  if (causes.length === 0) throw new Failure("usage", `${path}: found no new failure, so none has a number`);
  const lines = causes.map((one) => escaped(`${one.number}. ${findingOf(one).headline}`));
  throw new Failure("usage", [`${path}: found ${word ?? "no number"}, expected one of these`, ...lines].join("\n"));
}

async function listedViolation(first: string, named: string, given: GivenAgain, isAlone: boolean): Promise<Listed> {
  // The id has a folder as a prefix if the run has several parts.
  const [folder, id] = splitId(named);
  const path = folder === "" ? first : join(dirname(first), folder, "report.json");
  const replay = await recordedViolation(path, id, given);
  const { report, violation } = replay;
  const { id: finding = id, headline = violation.message } = findingWith(report, id) ?? {};
  const failure = { finding, violation: id, headline };
  // The history beside a renamed copy may belong to a later run.
  const hasHistory = basename(path) === "report.json" && existsSync(historyBeside(path));
  const saved = hasHistory && !isAlone ? savedFailureOf(replay, await routesBeside(path, replay)) : undefined;
  return { failure, path, replay, saved };
}

async function routesBeside(report: string, { target }: RecordedViolation): Promise<readonly RouteGroup[]> {
  return target.file.journeys ? savedRoutes(historyBeside(report)) : [];
}

function historyBeside(report: string): string {
  return join(dirname(report), "history.ndjson");
}
