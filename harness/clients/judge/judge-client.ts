/** Judges the history of a client. Verdicts are combined by the same rules as for a target. */
import { announceVerdict } from "../../core/verdict-channel.ts";
import {
  type ClientHistory,
  type ClientScenarioFacts,
  type Round,
  UNDISTURBED,
} from "../../model/client/client-history.ts";
import {
  checkSafely,
  combine,
  type Level,
  type Result,
  type Verdict,
  type Violation,
} from "../../model/run/invariant.ts";
import type { ClientInvariant } from "./client-invariant.ts";
import { clientInvariants } from "./invariants/list.ts";
import { notesOn } from "./notes.ts";
import { type Conduct, conductOf } from "./operations.ts";

export interface ClientFinding {
  readonly invariant: ClientInvariant;
  readonly level: Level;
  readonly verdict: Verdict;
  readonly violations: readonly { readonly scenario: string; readonly violation: Violation }[];
}

export interface ClientScenarioVerdict {
  readonly scenario: ClientScenarioFacts;
  readonly rounds: readonly Round[];
  readonly result: Result;
  readonly reasons: readonly string[];
  /** Ids of the invariants that this scenario violated. */
  readonly failed: readonly string[];
}

export interface ClientJudgement {
  readonly conduct: Conduct;
  readonly result: Result;
  readonly reasons: readonly string[];
  readonly notes: readonly string[];
  readonly findings: readonly ClientFinding[];
  readonly scenarios: readonly ClientScenarioVerdict[];
}

export function judgeClient(history: ClientHistory): ClientJudgement {
  const conduct = conductOf(history);
  const { run, rounds, hasGaps } = history;
  const levels: Readonly<Record<string, Level | undefined>> = run.levels;
  const scenarioOf = new Map(
    rounds.flatMap(({ scenario, requests }) => requests.map(({ id }) => [id, scenario] as const)),
  );
  const findings = clientInvariants[run.mode].map((invariant): ClientFinding => {
    const verdict = checkSafely(invariant, conduct);
    const violations = (verdict.result === "fail" ? verdict.violations : []).map((violation) => ({
      scenario: scenarioOf.get(violation.attempts.at(-1) ?? "") ?? "",
      violation,
    }));
    return { invariant, level: levels[invariant.id] ?? invariant.level, verdict, violations };
  });
  const scenarios = run.scenarios.map((scenario) => judgeScenario(scenario, history, findings));
  const reasons = history.reasons.length > 0 ? history.reasons : allSkippedReasons(scenarios);
  const result = combine([
    ...findings.filter(({ level }) => level === "must").map(({ verdict }) => verdict.result),
    ...scenarios.map((scenario) => scenario.result),
    ...reasons.map(() => "inconclusive" as const),
  ]);
  const violated = findings.filter(({ verdict }) => verdict.result === "fail").map(({ invariant }) => invariant.id);
  announceVerdict({ name: run.name, isInconclusive: result === "inconclusive", violated });
  return { conduct, result: hasGaps ? "inconclusive" : result, reasons, notes: notesOn(conduct), findings, scenarios };
}

/** Gives a reason if all chosen scenarios were skipped. The fault-free scenario always runs, so it does not count. */
function allSkippedReasons(scenarios: readonly ClientScenarioVerdict[]): readonly string[] {
  const others = scenarios.filter(({ scenario }) => scenario.id !== UNDISTURBED);
  const isIdle = others.length > 0 && others.every(({ result }) => result === "skip");
  return isIdle ? [`every scenario with a fault was skipped: ${others[0]?.reasons[0]}`] : [];
}

function judgeScenario(
  scenario: ClientScenarioFacts,
  history: ClientHistory,
  findings: readonly ClientFinding[],
): ClientScenarioVerdict {
  const rounds = history.rounds.filter((round) => round.scenario === scenario.id);
  if (rounds.length === 0) {
    return {
      scenario,
      rounds,
      result: "skip",
      reasons: [scenario.skipped ?? "the run ended before this scenario"],
      failed: [],
    };
  }
  const broken = findings.filter(({ violations }) => violations.some((one) => one.scenario === scenario.id));
  const isCutShort = history.reasons.length > 0 && history.rounds.at(-1) === rounds.at(-1);
  const reasons = [...warningsOf(scenario.id, rounds), ...(isCutShort ? ["the run ended during this scenario"] : [])];
  const result = broken.some(({ level }) => level === "must") ? "fail" : reasons.length > 0 ? "inconclusive" : "pass";
  return { scenario, rounds, result, reasons, failed: broken.map(({ invariant }) => invariant.id) };
}

function warningsOf(id: string, rounds: readonly Round[]): readonly string[] {
  const stopped = rounds.flatMap(({ end }) =>
    end && end.how !== "exited" ? `the program ${end.words}; see ${end.log}` : [],
  );
  const hasFired = rounds[0]?.requests.some(({ disturbance }) => disturbance || id === UNDISTURBED);
  return hasFired ? stopped : [...stopped, "the program sent no request that this scenario could use"];
}
