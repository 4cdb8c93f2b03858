/** The few steps that would add most to a run without a failure, ranked by what the run saw the service do. */

import { fromParts, isJourneyRun, isKeylessRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { questionsOf } from "../questions.ts";
import { RANKS } from "./gap-topics.ts";
import { type Gap, gapIn, gapsOf, gapText } from "./gaps.ts";

const STEPS_MAX = 3;

/** Steps that no skipped check leads to. Return one only if the report has evidence that it fits the service. */
const PROPOSALS: readonly ((report: Report) => readonly Gap[])[] = [leadSteps, relatedSteps, leaseSteps, keylessSteps];

const RULES: Gap = {
  topic: "what must never be true of your data",
  fix: "rules: { no-negative-balance: select id from accounts where balance < 0 }",
  rank: RANKS.likely,
};
const RACE: Gap = {
  topic: "different requests that compete for a limited thing",
  fix: "related: { seat: { setup: …, race: [book, book] } }",
  rank: RANKS.possible,
};
const LOAD: Gap = { topic: "many objects at once", fix: "idemproof load <this target file>", rank: RANKS.possible };

/** `isNarrowed`: the user chose only some scenarios. */
export function nextSteps(report: Report, isNarrowed = false): readonly string[] {
  const narrowed = { topic: "the other scenarios", fix: "run without --only and --except", rank: RANKS.leftOut };
  const proposed = fromParts(report, (part) => PROPOSALS.flatMap((of) => of(part)), gapIn);
  return [...gapsOf(report).ranked, ...(isNarrowed ? [narrowed] : []), ...proposed]
    .filter(({ rank, fix }) => rank > RANKS.optional && fix !== undefined && !isAskedFor(fix, report))
    .sort((one, other) => other.rank - one.rank)
    .slice(0, STEPS_MAX)
    .map(gapText);
}

/** An open question offers that entry of the target file already. */
function isAskedFor(fix: string, report: Report): boolean {
  const [, entry] = /^\w+\.(\w+:)/.exec(fix) ?? [];
  const lines = questionsOf(report).flatMap(({ choices }) => choices.map(({ line }) => line));
  return entry !== undefined && lines.some((line) => line.includes(entry));
}

/** A harm that the run has found, even if the run is unreliable, needs no line that makes it a failure. */
function leadSteps({ watched, summary }: Report): readonly Gap[] {
  const found = Object.entries(summary ?? {}).flatMap(([harm, { state, scenarios }]) =>
    scenarios.length > 0 && ["broken", "inconclusive"].includes(state) ? harm : [],
  );
  return (watched?.leads ?? [])
    .filter(({ harm }) => !found.includes(harm))
    .map(({ topic, fix }) => ({ topic, fix, rank: RANKS.suspect }));
}

/** That scenario runs only if a retry took over the key of a lost request. So the service has a lease. */
function leaseSteps({ scenarios, invariants }: Report): readonly Gap[] {
  const hasLease = scenarios.some(({ id, attempts }) => id === "fault-during-takeover" && attempts > 0);
  const isUnnamed = invariants.some(({ id, skipKind }) => id === "single-takeover" && skipKind === "not-promised");
  if (!hasLease || !isUnnamed) return [];
  const topic = "how long a key stays locked, since a retry took over the key of a lost request";
  return [{ topic, fix: "contract.leaseMs: 2s, and start the service with that lease", rank: RANKS.seen }];
}

/** Its scenarios skip nothing, so no skip leads to the other checks for actions without a key. */
function keylessSteps(report: Report): readonly Gap[] {
  const { groupKinds = [], tables = [], rules } = report.watched ?? {};
  // What an interrupted run lacks is its own end.
  if (!isKeylessRun(report) || isJourneyRun(report) || report.ending === "interrupted") return [];
  const hasOnce = groupKinds.includes("once");
  return [
    ...(rules === undefined && tables.length > 0 ? [RULES] : []),
    ...(hasOnce && !groupKinds.includes("race") ? [RACE] : []),
    ...(hasOnce ? [LOAD] : []),
  ];
}

function relatedSteps({ watched }: Report): readonly Gap[] {
  if (watched?.unrelated === undefined) return [];
  const fix = `related: { payment: { same: [${watched.unrelated.join(", ")}] } }, or inOrder for an old and a new state`;
  return [{ topic: "deliveries that are about one object", fix, rank: RANKS.blind }];
}
