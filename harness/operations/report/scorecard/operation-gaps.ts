/** Explains why an operation's scorecard cell lacks trials, and names the flag or setting that would add them. */

import { shellWord } from "../../../core/shell-word.ts";
import type { RunFacts } from "../../../model/run/event.ts";
import type { CellGap, SituationId } from "../../../model/run/scorecard.ts";
import type { SkipKind } from "../../../model/run/skip-kind.ts";
import type { Report } from "../../../report/report.ts";
import { LEFT_OUT, RANKS } from "../../../report/reporters/gaps/gap-topics.ts";
import { type Gap, gapsOf, gapText } from "../../../report/reporters/gaps/gaps.ts";
import { isResponsesOnly } from "../../../report/reporters/watched-text.ts";
import { scenariosThatEarn } from "../../../report/scenario-columns.ts";

type Scenario = Report["scenarios"][number];
type Lack = Pick<CellGap, "kind" | "reason">;

/** The skip kinds of a scenario that produced its situation, and only lacks a source of effects. */
const OF_SOURCES: readonly (SkipKind | undefined)[] = [
  "no-effects",
  "no-effects-query",
  "no-totals",
  "no-records",
  "no-calls",
];

/** The columns whose situation a client can produce alone. With `--url`, they earn their tick without pauses. */
const SEEN_FROM_OUTSIDE: readonly SituationId[] = ["at-once", "payload"];
const OF_PAUSES: readonly (SkipKind | undefined)[] = ["no-slow", "not-started"];

const OF_KEYS: readonly SituationId[] = ["payload", "user", "expiry"];
const NEEDS_FILE = "what needs a target file, such as a database error → idemproof init";

/** Whether the scenario was skipped, or passed without its main check. */
export function provesNothing({ verdict, skipKind }: Scenario): boolean {
  return verdict === "skip" || (skipKind !== undefined && !OF_SOURCES.includes(skipKind));
}

/** What the run left out of the column, if that gap could hide harm in any service. */
export function leftOutOf(column: SituationId, report: Report): string | undefined {
  const isFromOutside = report.recipe?.source.kind === "direct" && SEEN_FROM_OUTSIDE.includes(column);
  const missed = scenariosIn(column, report)
    .filter(provesNothing)
    .filter(({ skipKind }) => !(isFromOutside && OF_PAUSES.includes(skipKind)));
  const [gap] = gapsAmong(missed, report);
  if (!gap?.fix || gap.rank < RANKS.likely) return undefined;
  // Names the gap, because the other trials of this column needed no target file.
  return `not tested: ${wordsFor(gap, report, gapText({ ...gap, fix: "idemproof init" }))}`;
}

/** Why no cell passes in a run that watches no effects. */
export function onlyResponses(report: Report): string | undefined {
  if (!isResponsesOnly(report)) return undefined;
  const source = report.recipe?.source;
  const list = source?.kind === "direct" && `GET ${source.request.replace(/^\S+ |\?.*/gs, "")}`;
  const fix = list ? `name the list: --effects ${shellWord(list)}` : "add `effects` to the target file";
  return `only responses were judged, which can hide a duplicate → ${fix}`;
}

/** Explains a cell in which no trial reached its situation. */
export function lackIn(column: SituationId, report: Report, run: RunFacts | null): Lack {
  if (run?.isRelated && OF_KEYS.includes(column))
    return { kind: "impossible", reason: "a group tests objects, and has no such situation" };
  if (run?.isReceiver && column === "user") return { kind: "impossible", reason: "a delivery has no user" };
  if (run?.isReceiver && column === "payload") return { kind: "impossible", reason: "an event keeps its payload" };
  return { kind: "limit", reason: `not tested: ${whyUntested(column, report, run)}` };
}

function whyUntested(column: SituationId, report: Report, run: RunFacts | null): string {
  if (report.shard) return "this shard has no such trial → idemproof merge";
  if (report.ending !== "done") return "the run did not get that far";
  if (report.fuzz && report.verdict === "fail") return "the search ended at its failure";
  if (report.fuzz) return "no generated sequence had this situation → idemproof run";
  if (run?.explores) return "`explore` had no such trial → idemproof run";
  const isCutShort = report.scenarios.some(({ skipKind }) => skipKind && LEFT_OUT.includes(skipKind));
  if (run?.isRelated && isCutShort) return "the run left out trials → run without --quick, --bail, and --budget";
  if (run?.isRelated) return "its group had no such trial → a journey has more kinds of trials";
  const all = scenariosIn(column, report);
  const skipped = all.filter(provesNothing);
  const unaffordable = all.filter(({ skipKind }) => skipKind === "no-objects");
  const [plainest] = [...unaffordable, ...all];
  if (plainest === undefined) return "the other scenarios → run without --only and --except";
  if (!provesNothing(plainest)) return whyOthersOnly(column, report);
  if (plainest.skipKind === "not-promised") return "the contract promises nothing here → name another contract";
  const ranked = gapsAmong(skipped, report);
  const needsStart =
    unaffordable.length === 0 && ["errors", "crash", "lease"].includes(column) && ranked[0]?.rank === RANKS.blind;
  const gap = (needsStart ? undefined : gapsAmong([plainest], report)[0]) ?? ranked[0];
  return gap ? wordsFor(gap, report) : (plainest.reasons[0] ?? `${plainest.id} was skipped`);
}

/** The scenarios of the column ran, but not with this operation. */
function whyOthersOnly(column: SituationId, { recipe }: Report): string {
  if (column === "payload") return "a used key with another payload → give this operation an `outcome`";
  if (recipe?.size.takesTurns) return "a quick run tries this with one operation → run without --quick";
  if (column === "errors") return "no error was injected into this operation → give it `fails`";
  if (column === "crash" || column === "lease") return "no request of this operation was held → give it `slow`";
  return "its scenarios used another operation → name this one with --route";
}

function scenariosIn(column: SituationId, { scenarios }: Report): readonly Scenario[] {
  return scenariosThatEarn(column).flatMap((id) => scenarios.filter((one) => one.id.split("@")[0] === id));
}

/** The coverage gaps of these scenarios, most important first. */
function gapsAmong(scenarios: readonly Scenario[], { watched, orders }: Report): readonly Gap[] {
  return gapsOf({ scenarios, invariants: [], watched, orders }).ranked;
}

/** Describes a gap with its fix. A `--url` run gets a flag as the fix, because it has no target file. */
function wordsFor(gap: Gap, { recipe }: Report, withoutFlag = NEEDS_FILE): string {
  if (recipe?.source.kind !== "direct" || gap.fix === undefined || gap.rank === RANKS.leftOut) return gapText(gap);
  return gap.flag ? gapText({ ...gap, fix: gap.flag }) : withoutFlag;
}
