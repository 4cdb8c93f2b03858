/**
 * Checks the `rules` of the target file during a load. Queries during the traffic show when a violating row appeared.
 * The row counts only if it still exists when the service is idle and the judge has waited for late work.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import { goneText, type RuleReading, type RuleRows, rowsText } from "../../model/run/owner-rules.ts";
import type { Micros } from "../../model/target/operation.ts";
import { ownerRulesHold } from "../../operations/judge/invariants/owner-rules-hold.ts";
import { quietMsOf } from "../../operations/run/rules/record-rules.ts";
import { TIME_IS_OVER } from "../deadline.ts";
import { type Findings, gapOf, NO_FINDINGS, NO_REQUESTS, together } from "../judging/findings.ts";
import type { LoadViolation } from "../report/load-report.ts";
import { NOTHING_WATCHED } from "../report/load-watched.ts";
import type { PacedLoad } from "../shapes/running-load.ts";

/** A rule may read whole tables, so the pause grows until the queries take at most `TIME_SHARE` of the time. */
const PAUSE_MS_MIN = 2_000;
const TIME_SHARE = 0.02;

export interface RuleFindings {
  readonly findings: Findings;
  readonly notes: readonly string[];
}

/** Reasons why the rows may still change. */
export interface Unsettled {
  /** True if the load ended before the service had finished its work. */
  readonly isCut: boolean;
  /** The start time of the first operation that a fault may have interrupted and that no retry has completed. */
  readonly abandonedAt: Micros;
}

/**
 * Checks the rules repeatedly until the load stops. A fault can make a check fail, so only the last one must succeed.
 */
export async function watchRules({ stage, signal }: PacedLoad): Promise<void> {
  const { rules } = stage.state;
  try {
    while (rules !== undefined) {
      const from = performance.now();
      await rules.look(signal);
      await sleep(Math.max(PAUSE_MS_MIN, (performance.now() - from) / TIME_SHARE), undefined, { signal });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/** The final check of the rules. Returns null if the target file has none. */
export async function lastRules(load: PacedLoad, isCut: boolean): Promise<RuleFindings | null> {
  const { stage, deadline, faults, clients } = load;
  const { rules } = stage.state;
  if (rules === undefined) return null;
  const over = new AbortController();
  const reading = await deadline.within("judge", rules.settled(isCut ? 0 : quietMsOf(stage), over.signal));
  over.abort();
  if (reading === TIME_IS_OVER) return { findings: gapOf(`the rules had not been read ${deadline.when}`), notes: [] };
  const abandonedAt = faults.length > 0 ? clients.abandonedAt : Infinity;
  return ruleFindings(Object.keys(stage.target.file.rules ?? {}), reading, { isCut, abandonedAt });
}

/** Adds the findings of the rules. If a rule is violated, `proof` is dropped. */
export function withRules(findings: Findings, rules: RuleFindings | null): Findings {
  if (rules === null) return findings;
  const { proof, ...others } = findings;
  const isClean = rules.findings.violations.length === 0;
  return { ...others, ...together(findings, rules.findings), ...(isClean && proof && { proof }) };
}

export function ruleFindings(names: readonly string[], reading: RuleReading, unsettled: Unsettled): RuleFindings {
  const { failure, standing = [], gone = [] } = reading;
  const { isCut, abandonedAt } = unsettled;
  const proved = standing.filter(({ seenAt }) => !isCut && seenAt < abandonedAt);
  const violations = [...grouped(proved, ({ rule }) => rule).values()].map(violationOf);
  const open = standing.find(({ rule }) => !proved.some((one) => one.rule === rule));
  const why = isCut
    ? "The work of the service had not ended"
    : "Some clients gave up during the faults, and their retries might repair that: run the load without --faults";
  const gaps = [
    ...(failure === null ? [] : [failure]),
    ...(open === undefined ? [] : [`the rule ${open.rule} returned ${rowsText(open.rows, open.count)}. ${why}`]),
  ];
  const findings = {
    ...NO_FINDINGS,
    gaps,
    violations,
    violatedAtMs: proved.map(({ seenAt }) => seenAt / 1000),
    watched: { ...NOTHING_WATCHED, rules: [...names] },
  };
  return { findings, notes: gone.map(goneText) };
}

function violationOf(all: readonly [RuleRows, ...RuleRows[]]): LoadViolation {
  const [{ rule, seenAt, absentAt }] = all;
  const count = all.reduce((sum, one) => sum + one.count, 0);
  const actual = rowsText(
    all.flatMap(({ rows }) => rows),
    count,
  );
  const within = counted(Math.ceil((seenAt - absentAt) / 1e6), "second");
  return {
    invariant: ownerRulesHold.id,
    statement: ownerRulesHold.statement,
    kind: "broken-rule",
    rule,
    count,
    atMs: seenAt / 1000,
    message: `the rule ${rule} returned ${actual}. The first turned up within ${within} before this time`,
    expected: "no row",
    actual,
    ...NO_REQUESTS,
  };
}
