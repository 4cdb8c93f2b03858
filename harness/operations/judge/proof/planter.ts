/** Plants a defect into the history of a judged run, and judges the affected scenarios again. */

import { weight } from "../../../model/judging/check.ts";
import type { Judgement, ScenarioVerdict } from "../../../model/judging/judgement.ts";
import type { Defect, Outcome, Place, Victim } from "../../../model/judging/place.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { missingCalls } from "../evidence/calls/missing-calls.ts";
import { missingLateCalls } from "../evidence/calls/missing-late-calls.ts";
import { withFootprints } from "../footprints/footprints.ts";
import { Memory } from "../footprints/memory.ts";
import { judgeScenarios } from "../judge.ts";
import { callFindings } from "../ledger/call-findings.ts";
import { callQuestions } from "../ledger/call-questions.ts";
import { withQuestions } from "../ledger/questions.ts";
import { placesOf } from "./places.ts";

export class Planter {
  readonly places: readonly Place[];
  readonly #judgement: Judgement;
  readonly #memory = new Memory();

  constructor(recorded: RunHistory, judgement: Judgement) {
    this.#judgement = judgement;
    this.places = placesOf(recorded, judgement.history, this.#memory);
  }

  /** Plants the defect and returns how the judge reacts. Null if the defect does not apply to this place. */
  outcomeOf(place: Place, defect: Defect, victims: readonly Victim[]): Outcome | null {
    const planted = place.plant(defect, victims);
    if (planted === null) return null;
    const tallied = withFootprints(planted, this.#memory);
    const outcome = this.#outcomeIn(tallied, place, victims, place.isShared ?? false);
    return outcome === "passes" && place.isBookedByTime ? this.#outcomeIn(tallied, place, victims, true) : outcome;
  }

  /** With `isWide`, judges all scenarios of the victims' environments. */
  #outcomeIn(tallied: RunHistory, place: Place, victims: readonly Victim[], isWide: boolean): Outcome {
    const stageAt = (index: number) => tallied.scenarios[index]?.scenario.stage;
    const isHit = (_: unknown, index: number): boolean =>
      victims.some(({ scenario }) => (isWide ? stageAt(scenario) === stageAt(index) : scenario === index));
    const invariants = this.#judgement.invariants.map(({ invariant }) => invariant);
    const before = this.#judgement.scenarios.filter(isHit);
    const after = judgeScenarios({ ...tallied, scenarios: tallied.scenarios.filter(isHit) }, invariants);
    const hasMore = (count: (verdict: ScenarioVerdict) => number): boolean =>
      after.some((one, index) => count(one) > count(before[index] ?? one));
    if (hasMore(failuresIn)) return "fails";
    if (
      hasMore(({ doubts, reasons, awaitedWork = 0 }) => doubts.length + reasons.length + awaitedWork) ||
      this.#asks(tallied, place)
    )
      return "asks";
    if (hasMore(callWarningsIn)) return "asks";
    return hasMore(harmsIn) ? "allowed" : "passes";
  }

  /** Whether the run raises a question about this place, or reports a new blind spot. */
  #asks(tallied: RunHistory, { name }: Place): boolean {
    const { history, scenarios } = this.#judgement;
    const doubts = scenarios.flatMap((one) => one.doubts);
    const { warnings = [], blindSpots = [] } = withQuestions(tallied, doubts).watchedTables ?? {};
    if (blindSpots.length > (history.watchedTables?.blindSpots.length ?? 0)) return true;
    return [...warnings, ...callQuestions(tallied)].some((one) => one.name === name);
  }
}

/** Counts the warnings about calls. The report lists each with the setting that would make it a failure. */
function callWarningsIn({ history }: ScenarioVerdict): number {
  const missing = [...missingCalls(history), ...missingLateCalls(history)].filter(({ absence }) => absence !== "lost");
  return missing.length + callFindings(history).findings.filter(({ kind }) => kind === "after-fault").length;
}

function failuresIn(verdict: ScenarioVerdict): number {
  return harmsIn({
    checks: verdict.checks.flatMap((one) => (weight(one) === "fail" ? { ...one, limited: [] } : [])),
  });
}

function harmsIn({ checks }: Pick<ScenarioVerdict, "checks">): number {
  return checks.flatMap(({ verdict, limited }) => [
    ...(verdict.result === "fail" ? verdict.violations : []),
    ...limited,
  ]).length;
}
