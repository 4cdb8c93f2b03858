/** What a run did not check. It separates what does not apply to the service from what could not be checked. */

import { grouped } from "../../../core/grouped.ts";
import { fromParts, isJoined, type JoinedReport, reportsIn, textsFromParts } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { fewNames } from "../few-names.ts";
import { type Evidence, usesOtherDatabase } from "./gap-evidence.ts";
import { GAP_TOPICS, LEFT_OUT, RANKS, type SkipKind } from "./gap-topics.ts";
import { receiverEntry } from "./receiver-entries.ts";

export interface Gap {
  readonly topic: string;
  /** The flag, or the line of the target file, that adds the check. */
  readonly fix?: string;
  readonly flag?: string;
  /** One of `RANKS`. */
  readonly rank: number;
}

type SkipClass = "quick" | "leftOut" | "inapplicable" | "undescribed" | "impossible";

export interface Gaps {
  /** The inconclusive checks as text, with one entry per reason. */
  readonly inconclusive: readonly string[];
  /** The gaps, most important first. */
  readonly ranked: readonly Gap[];
  /** The `ranked` gaps as text, each with the line that adds the check. */
  readonly unchecked: readonly string[];
  /** The short names of the checks that do not apply to this service, such as `signatures`. */
  readonly inapplicable: readonly string[];
  /** How many scenarios were skipped for each kind of reason. */
  readonly skips: Readonly<Record<SkipClass, number>>;
}

type Judged = Pick<Report["scenarios"][number], "id" | "verdict" | "reasons" | "skipKind">;
type Checks = Record<"scenarios" | "invariants", readonly Judged[]> &
  Evidence &
  Partial<Pick<Report, "ending" | "recipe">>;

/** Matches a duration, or a count with its noun. Does not match a status, as in "got 401". */
const MEASURES = /\b[\d.]+ (?:s|ms|µs)\b|\b\d+ of \d+\b|\b\d+ (attempt|burst|fault|key)s?\b/g;

export function gapsOf(checks: Checks): Gaps {
  if (isJoined(checks)) return gapsOfParts(checks);
  const { scenarios, invariants, watched } = checks;
  // Also counts a passed scenario that has a reason, which means that it skipped its main check.
  const skipped = withoutImplied(
    scenarios.filter(({ verdict, reasons }) => verdict === "skip" || (verdict === "pass" && reasons.length > 0)),
  );
  const idle = invariants.filter(({ verdict }) => verdict === "skip");
  const found = new Set<string | undefined>([...skipped, ...idle].map(({ skipKind }) => skipKind));
  // Missing `effects` and `totals` queries are not gaps if tables were watched, or if the run was interrupted before it
  // read them.
  if (watched?.tables.length || checks.ending === "interrupted")
    for (const kind of ["no-effects", "no-totals"]) found.delete(kind);
  const topics = Object.entries(GAP_TOPICS)
    .flatMap(([kind, topic]) => (found.has(kind) ? topic : []))
    .map((topic) => ({ rank: RANKS.optional, ...topic, ...topic.seen?.(checks) }))
    .map(({ topic, fix, flag, rank }) => {
      const needsFile = fix !== undefined && checks.recipe?.source.kind === "direct" && rank !== RANKS.leftOut;
      return {
        topic,
        flag,
        rank,
        fix: needsFile ? (flag ?? "a target file, from idemproof init") : fixFor(fix, checks),
      };
    });
  const unexercised = idle.filter(isOther).map(({ id }) => id);
  const nothing = `${counted(unexercised.length, "check")} could not run: ${fewNames(unexercised)}`;
  const ranked: readonly Gap[] = [
    ...topics.flatMap(({ topic, fix, flag, rank }) => (fix ? { topic, fix, rank, ...(flag && { flag }) } : [])),
    ...byReason(skipped.filter(isOther)).map((topic) => ({ topic, rank: RANKS.likely })),
    ...(unexercised.length > 0 ? [{ topic: nothing, rank: RANKS.optional }] : []),
  ].sort((one, other) => other.rank - one.rank);
  const open = [scenarios, invariants].map((all) => all.filter(({ verdict }) => verdict === "inconclusive"));
  const skips = { quick: 0, leftOut: 0, inapplicable: 0, undescribed: 0, impossible: 0 };
  for (const one of scenarios) if (one.verdict === "skip") skips[classOf(one, skipped, checks)] += 1;
  return {
    // Lists invariants only if no scenario is inconclusive, because scenarios repeat their reasons.
    inconclusive: byReason(open.find((some) => some.length > 0) ?? []),
    ranked,
    unchecked: ranked.map(gapText),
    inapplicable: [
      ...topics.flatMap(({ topic, fix }) => (fix === undefined ? topic : [])),
      ...(topics.some(({ fix }) => fix === null) ? ["checks of client requests"] : []),
    ],
    skips,
  };
}

/** Computes the gaps of each part separately and merges them, because each part skips checks for its own reasons. */
function gapsOfParts(report: JoinedReport): Gaps {
  const all = reportsIn(report).map(gapsOf);
  const ranked = fromParts(report, (part) => gapsOf(part).ranked, gapIn).toSorted(
    (one, other) => other.rank - one.rank,
  );
  const skips = { quick: 0, leftOut: 0, inapplicable: 0, undescribed: 0, impossible: 0 };
  for (const name of Object.keys(skips) as SkipClass[]) for (const gaps of all) skips[name] += gaps.skips[name];
  return {
    inconclusive: textsFromParts(report, (part) => gapsOf(part).inconclusive),
    ranked,
    unchecked: ranked.map(gapText),
    inapplicable: textsFromParts(report, (part) => gapsOf(part).inapplicable),
    skips,
  };
}

export function gapIn(gap: Gap, prefix: string): Gap {
  return { ...gap, topic: prefix + gap.topic };
}

export function gapText({ topic, fix }: Gap): string {
  return fix === undefined ? topic : `${topic} → ${fix}`;
}

/** Adapts a fix to the service. Returns null if the setting does not exist for a message receiver. */
function fixFor(fix: string | undefined, checks: Checks): string | null | undefined {
  const own = fix !== undefined && checks.watched?.isReceiver ? receiverEntry(fix) : fix;
  return own && usesOtherDatabase(checks) ? own.replace("on: postgres", "on: <your database>") : own;
}

function isOther({ skipKind = "other" }: Judged): boolean {
  return GAP_TOPICS[skipKind] === undefined;
}

/** Classifies why a scenario was skipped. `named` lists the skips that do not follow from another skip. */
function classOf(one: Judged, named: readonly Judged[], checks: Checks): SkipClass {
  const { skipKind = "other" } = one;
  if (LEFT_OUT.includes(skipKind)) return skipKind === "quick" ? "quick" : "leftOut";
  if (!named.includes(one)) return has(named, "not-started") ? "undescribed" : "inapplicable";
  if (isOther(one) || skipKind === "no-faketime") return "impossible";
  return fixFor(GAP_TOPICS[skipKind]?.fix, checks) ? "undescribed" : "inapplicable";
}

function has(skipped: readonly Judged[], kind: SkipKind): boolean {
  return skipped.some(({ skipKind }) => skipKind === kind);
}

/**
 * Drops skips that follow from another skip. Without `start`, the service's stores are unknown. Without Redis, a
 * skipped Redis failover is not a gap.
 */
function withoutImplied(skipped: readonly Judged[]): readonly Judged[] {
  const without = (...kinds: readonly SkipKind[]): readonly Judged[] =>
    skipped.filter(({ skipKind = "other" }) => !kinds.includes(skipKind));
  if (has(skipped, "not-started"))
    return without("no-postgres", "no-redis", "no-store", "no-failover", "no-proxied-store");
  return has(skipped, "no-redis") || has(skipped, "no-store") ? without("no-failover") : skipped;
}

/** Returns one line per reason. Reasons that differ only in durations or counts are merged. */
function byReason(judged: readonly Judged[]): readonly string[] {
  return [...grouped(judged, (one) => reasonOf(one).replace(MEASURES, "#$1")).values()]
    .sort((one, other) => other.length - one.length)
    .flatMap(([first, ...others]) => {
      const also = others.length === 0 ? "" : ` (likewise ${fewNames(others.map(({ id }) => id))})`;
      return first === undefined ? [] : `${first.id}: ${reasonOf(first)}${also}`;
    });
}

function reasonOf({ reasons }: Judged): string {
  return reasons[0] ?? "it did not run";
}
