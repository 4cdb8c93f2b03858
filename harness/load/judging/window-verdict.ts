/** Judges the history of one window, and keeps what the report of the load needs of it. */

import { readHistory } from "../../history/read-history.ts";
import { type Check, weight } from "../../model/judging/check.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Share } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { describe } from "../../model/target/operation.ts";
import { callShares } from "../../operations/judge/evidence/calls/untied-calls.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { oncePerObject } from "../../operations/judge/invariants/once-per-object.ts";
import { judge, judgeQuietly } from "../../operations/judge/judge.ts";
import { undeclaredCallReasons } from "../../operations/judge/undeclared-calls.ts";
import { operationQuestions, watchedIn } from "../../operations/report/remarks/make-watched.ts";
import { reportedQuestion } from "../../report/findings.ts";
import type { LoadViolation } from "../report/load-report.ts";
import { NOTHING_WATCHED } from "../report/load-watched.ts";
import { type Findings, rankOf } from "./findings.ts";
import { foldedWindow } from "./folded-window.ts";

const ATTEMPTS_LISTED_MAX = 8;

export interface WindowVerdict extends Findings {
  readonly shares: readonly Share[];
}

/** Judges the history file at `path`. `history` is that file's path as the report shows it. */
export async function verdictOfWindow(path: string, history: string): Promise<WindowVerdict> {
  return foldedVerdict(path, history) ?? verdictOf(judge(await readHistory(path), invariants), history);
}

/**
 * The fast path, which can only pass a window. Returns null if the full judge is needed, so every finding comes from a
 * whole history.
 */
function foldedVerdict(path: string, history: string): WindowVerdict | null {
  const { rest, folded = 0 } = foldedWindow(path) ?? {};
  if (rest === undefined) return null;
  const judgement = judgeQuietly(rest, invariants);
  const verdict = verdictOf(judgement, history);
  const remarks = verdict.gaps.length + verdict.limited + verdict.weakEvidence.length;
  const isClean = judgement.scenarios[0]?.result === "pass" && remarks === 0;
  return isClean ? { ...verdict, operations: verdict.operations + folded } : null;
}

export function verdictOf(judgement: Judgement, history: string): WindowVerdict {
  const [scenario] = judgement.scenarios;
  if (scenario === undefined) throw new Error(`${history} has no requests`);
  const failed = judgement.result === "fail" ? scenario.checks.filter((one) => weight(one) === "fail") : [];
  const subjectOf = subjectsIn(scenario.history);
  const found = failed.flatMap((check) => reported(check, history, subjectOf));
  const doubled = failed.flatMap(({ verdict }) =>
    verdict.result === "fail" ? verdict.violations.filter(({ harm }) => harm === "twice").map(subjectOf) : [],
  );
  // Ignores reasons such as a missing replay or nothing to compare. These apply to the whole load, and not to one
  // window.
  const isDoubtful = scenario.result === "fail" && judgement.result !== "fail";
  const reasons = isDoubtful || judgement.history.damage.length > 0 ? judgement.reasons : [];
  const { watched = NOTHING_WATCHED } = watchedIn(judgement);
  const weakEvidence = operationQuestions(judgement).map(reportedQuestion);
  const { blindSpots = [] } = judgement.history.watchedTables ?? {};
  const gaps = [
    ...reasons,
    ...undeclaredCallReasons(judgement.history),
    ...(scenario.result === "inconclusive" ? scenario.reasons : []),
  ].slice(0, 1);
  return {
    operations: gaps.length === 0 && scenario.result !== "skip" ? scenario.history.operations.length : 0,
    duplicated: new Set(doubled).size,
    violations: found.map(({ violation }) => violation),
    violatedAtMs: [...new Map(found.flatMap(({ times }) => times)).values()],
    gaps,
    tellsReplays: scenario.tellsReplays,
    limited: scenario.checks.reduce((sum, { limited }) => sum + limited.length, 0),
    watched,
    // Names the window, because the warning's counts and quotes cover only this one.
    weakEvidence: weakEvidence.map((one) => ({ ...one, message: `${one.message} (in ${history})` })),
    blindSpots,
    shares: sharesIn(judgement.history),
  };
}

/** `window` must include its footprints (expected writes). */
export function sharesIn(window: RunHistory): readonly Share[] {
  return [...(window.watchedTables?.shares ?? []), ...window.scenarios.flatMap(callShares)];
}

type SubjectOf = (violation: Violation) => string | null;

/**
 * Returns a function that gives the subject of a violation: its idempotency key, or else the marker of its operation.
 */
function subjectsIn(history: History): SubjectOf {
  let markers: ReadonlyMap<string, string> | undefined;
  return ({ key, attempts: [first = ""] }) => {
    if (key !== null) return key;
    markers ??= new Map(history.attempts.map(({ attempt }) => [attempt.id, attempt.reference]));
    return markers.get(first) ?? null;
  };
}

interface Reported {
  readonly violation: LoadViolation;
  /**
   * The key or marker of each violation, with its time. The key lets an operation that violates several invariants
   * count once.
   */
  readonly times: readonly (readonly [string | null, number])[];
}

function reported({ invariant, verdict, history }: Check, path: string, subjectOf: SubjectOf): readonly Reported[] {
  if (verdict.result !== "fail") return [];
  const byId = new Map(history.attempts.map((one) => [one.attempt.id, one]));
  const sentAtMs = (id = ""): number => (byId.get(id)?.invokedAt ?? 0) / 1000;
  const [first] = verdict.violations.toSorted((one, other) => rankOf(one) - rankOf(other));
  if (first === undefined) return [];
  const { kind, harm, message, expected, actual, key } = first;
  const attempts = first.attempts.slice(0, ATTEMPTS_LISTED_MAX).flatMap((id) => byId.get(id) ?? []);
  const isKeyless = attempts.some(({ attempt }) => history.run.endpoints[attempt.endpoint]?.keylessContract);
  const hit = verdict.violations.flatMap((one) => one.attempts.flatMap((id) => byId.get(id)?.attempt.endpoint ?? []));
  const violation: LoadViolation = {
    invariant: invariant.id,
    statement: (isKeyless && harm === "twice" ? oncePerObject : invariant).statement,
    kind,
    ...(harm && { harm }),
    count: verdict.violations.length,
    atMs: sentAtMs(first.attempts[0]),
    message,
    expected,
    actual,
    key,
    operations: [...new Set(hit)],
    attempts: attempts.map(({ attempt, invokedAt, completedAt, outcome }) => ({
      id: attempt.id,
      replica: attempt.replica,
      sentAtMs: invokedAt / 1000,
      endedAtMs: Number.isFinite(completedAt) ? completedAt / 1000 : null,
      outcome: describe(outcome),
    })),
    history: path,
    page: null,
  };
  return [{ violation, times: verdict.violations.map((one) => [subjectOf(one), sentAtMs(one.attempts[0])]) }];
}
