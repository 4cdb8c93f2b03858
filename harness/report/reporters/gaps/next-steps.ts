/**
 * Suggests the few changes that would most improve the coverage of a run without failures, ranked by the service's
 * observed behaviour.
 */

import { fromParts, isJourneyRun, isKeylessRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { questionsOf } from "../questions.ts";
import { RANKS } from "./gap-topics.ts";
import { type Gap, gapIn, gapsOf, gapText } from "./gaps.ts";

const STEPS_MAX = 3;

/**
 * Suggestions that do not come from a skipped check. Each must have evidence in the report that it fits the service.
 */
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

/** `isNarrowed` is true if the user selected scenarios with `--only` or `--except`. */
export function nextSteps(report: Report, isNarrowed = false): readonly string[] {
  const narrowed = { topic: "the other scenarios", fix: "run without --only and --except", rank: RANKS.leftOut };
  const proposed = fromParts(report, (part) => PROPOSALS.flatMap((of) => of(part)), gapIn);
  return [...gapsOf(report).ranked, ...(isNarrowed ? [narrowed] : []), ...proposed]
    .filter(({ rank, fix }) => rank > RANKS.optional && fix !== undefined && !isAskedFor(fix, report))
    .sort((one, other) => other.rank - one.rank)
    .slice(0, STEPS_MAX)
    .map(gapText);
}

/** Whether an open question already suggests this setting. */
function isAskedFor(fix: string, report: Report): boolean {
  const [, entry] = /^\w+\.(\w+:)/.exec(fix) ?? [];
  const lines = questionsOf(report).flatMap(({ choices }) => choices.map(({ line }) => line));
  return entry !== undefined && lines.some((line) => line.includes(entry));
}

/**
 * Suggests settings that would make suspicious behaviour a failure. Skips harms that the run already found, even
 * unreliably.
 */
function leadSteps({ watched, summary }: Report): readonly Gap[] {
  const found = Object.entries(summary ?? {}).flatMap(([harm, { state, scenarios }]) =>
    scenarios.length > 0 && ["broken", "inconclusive"].includes(state) ? harm : [],
  );
  return (watched?.leads ?? [])
    .filter(({ harm }) => !found.includes(harm))
    .map(({ topic, fix }) => ({ topic, fix, rank: RANKS.suspect }));
}

/**
 * Suggests `contract.leaseMs` if `fault-during-takeover` ran. That scenario runs only after a retry took over a key,
 * which proves a lease.
 */
function leaseSteps({ scenarios, invariants }: Report): readonly Gap[] {
  const hasLease = scenarios.some(({ id, attempts }) => id === "fault-during-takeover" && attempts > 0);
  const isUnnamed = invariants.some(({ id, skipKind }) => id === "single-takeover" && skipKind === "not-promised");
  if (!hasLease || !isUnnamed) return [];
  const topic = "how long a key stays locked, since a retry took over the key of a lost request";
  return [{ topic, fix: "contract.leaseMs: 2s, and start the service with that lease", rank: RANKS.seen }];
}

/** Suggests further checks for actions without a key. Their scenarios skip nothing, so no skip would suggest them. */
function keylessSteps(report: Report): readonly Gap[] {
  const { groupKinds = [], tables = [], rules } = report.watched ?? {};
  // An interrupted run gets no suggestions, because it should first run to its end.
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
