/** With `--against`, a new failure speaks about the change: it names a changed line, and what the base does otherwise. */

import { byRanks } from "../../core/by-ranks.ts";
import { grouped } from "../../core/grouped.ts";
import { lineText, type Source, type SourceLine } from "../../core/source-line.ts";
import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { sourceOfEffect } from "../../model/run/plain-steps.ts";
import type { ReportedViolation } from "../../report/report.ts";
import { severityOf } from "../../report/reported-route.ts";
import { capitalized } from "../../report/reporters/capitalized.ts";
import type { Listed } from "./same-cause.ts";

/** The failures that one change repairs. `followers` fail only as a result of the others. */
export interface Cluster {
  readonly members: readonly [Listed, ...Listed[]];
  readonly followers: readonly Listed[];
}

/** A rewritten handler differs in many ways, and the first ones tell most. */
const DIFFERENCES_MAX = 3;

/** Joins the clusters of new failures that pass through the same changed line. */
export function asNewFailures(clusters: readonly Cluster[], against: BaseComparison): readonly Cluster[] {
  const changed = new Set(against.changedLines?.map(lineText));
  const { uncompared = [], incomplete = [] } = against;
  const withheld = [...uncompared.map(({ operation }) => operation), ...incomplete.map(({ route }) => route)];
  // The report asks about such a route, or leaves it open, so its failures must not join those of another.
  const scopeOf = ({ members: [{ route }] }: Cluster): string => (withheld.includes(route.name) ? route.name : "");
  const placed = clusters.map((cluster) => {
    const [{ reported, route }] = cluster.members;
    const source = changedSource(cluster.members, changed);
    // If the base fails this trial too, and the failure blames another line, its repair is that of the old bug.
    const isOfOldBug =
      against.failures.some(({ operation, trial }) => operation === route.name && trial === route.identity?.name) &&
      !reported.route?.source?.some((line) => changed.has(lineText(line)));
    const place = source?.[0] && `${scopeOf(cluster)} ${lineText(source[0])}`;
    // A promise of the snapshot that the change breaks says more about it than the races that follow from that.
    const ranks = [Number(isOfOldBug), Number(route.regression === undefined), severityOf(route)];
    return { cluster, source, place, ranks };
  });
  placed.sort((one, other) => byRanks(one.ranks, other.ranks));
  return [...grouped(placed, (one) => one.place ?? one).values()].map((same) => {
    const [{ cluster, source }, ...joined] = same;
    const [lead, ...others] = cluster.members;
    const rest = [...others, ...joined.flatMap((one) => one.cluster.members)];
    return {
      members: [
        withDifferences(withSource(lead, source), against),
        ...rest.map((one) => withSource(one, changedSource([one], changed))),
      ],
      followers: same.flatMap((one) => one.cluster.followers),
    };
  });
}

/** Gives an old failure a place in the code, even if its trace singles out no statement. */
export function asOldFailure(one: Listed): Listed {
  return one.reported.route?.source
    ? one
    : withSource(one, sourceOfEffect(one.group.facts.plainSteps, one.route.places[0]));
}

/**
 * The first changed line, with its callers. The steps that the failures blame come first, and then those that do harm.
 * Last come the steps of the request without a fault, because a fault may have kept the changed line from running.
 */
function changedSource(members: readonly Listed[], changed: ReadonlySet<string>): Source | undefined {
  const sources = [
    ...members.flatMap(({ reported: { route, advice } }) => [route?.source, route?.atFault?.source, advice?.source]),
    ...members.flatMap(({ effects, deeds }) => [...effects, ...deeds].map(({ step }) => step.source)),
    ...members.flatMap(({ group }) => group.facts.plainSteps?.map(({ source }) => source) ?? []),
  ];
  const isChanged = (line: SourceLine): boolean => changed.has(lineText(line));
  const source = sources.find((one) => one?.some(isChanged));
  return source?.slice(source.findIndex(isChanged));
}

function withSource(one: Listed, source: Source | undefined): Listed {
  const { route } = one.reported;
  return route && source ? { ...one, reported: { ...one.reported, route: { ...route, source: [...source] } } } : one;
}

/** What the branch has lost replaces the guessed repair, but only if the base passes this trial. */
function withDifferences(one: Listed, { differences = [], incomplete = [] }: BaseComparison): Listed {
  const { reported, group } = one;
  const { route } = reported;
  if (route === undefined) return one;
  const own = differences.filter(({ request }) => request === group.name);
  const ofPartners = route.partners.flatMap((name) => differences.find((other) => other.route === name) ?? []);
  const textsOf = (list: "lost" | "added"): readonly string[] =>
    [...own, ...ofPartners].flatMap((other) =>
      other[list].map((text) => (route.partners.length > 0 ? `for ${other.route}, ${text}` : text)),
    );
  const lost = textsOf("lost").slice(0, DIFFERENCES_MAX);
  const isBaseRight =
    [...own, ...ofPartners].every(({ failedOnBase }) => !failedOnBase.includes(route.identity?.name ?? "")) &&
    incomplete.every((repair) => repair.route !== route.name);
  const advice = isBaseRight && lost.length > 0 ? adviceFrom(lost) : undefined;
  const details = [...(advice ? [] : lost), ...textsOf("added")].map((text) => `${capitalized(text)}.`);
  return {
    ...one,
    reported: { ...reported, ...(advice && { advice }), route: { ...route, details: [...details, ...route.details] } },
  };
}

function adviceFrom(lost: readonly string[]): ReportedViolation["advice"] {
  const text = lost.map((one) => `${capitalized(one)}.`).join(" ");
  return { id: "do-as-the-base", title: "do as the base does", text, facts: [], code: "" };
}
