/**
 * Combines the batches of a `fuzz` run. It selects the failure to report, and checks whether the search ran long enough
 * for a pass.
 */

import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { faultOf, type Sequence, sequenceIndexOf } from "../../model/run/sequence.ts";
import { SEQUENCES_MIN } from "../../model/run/tolerances.ts";

type Judged = Pick<ScenarioVerdict, "history" | "result" | "reasons" | "checks">;

/**
 * The harms that need no confirmation run, because stored effects or responses prove them. Other harms depend on
 * timing.
 */
const PROVEN: readonly Violation["harm"][] = ["twice", "lost", "wrong-answer"];
const SUPERSEDED = "the report shows the shortest sequence that failed";

/** Returns the scenarios unchanged if they do not come from `fuzz`. */
export function concludeSearch<Batch extends Judged>(
  batches: readonly Batch[],
): { readonly scenarios: readonly Batch[]; readonly reasons: readonly string[] } {
  const histories = batches.map(({ history }) => history);
  if (searchedIn(histories).length === 0) return { scenarios: batches, reasons: [] };
  const failed = batches.filter(({ result }) => result === "fail");
  if (failed.length === 0) return { scenarios: batches, reasons: floorReasons(histories) };
  const repeats = failed.filter(({ history }) => history.scenario.batch?.purpose === "confirm");
  // Reports the last confirmed sequence, which is the simplest one that shrinking found.
  const shown = [...grouped(repeats, ({ history }) => sequencesText(history)).values()].at(-1);
  if (shown !== undefined) {
    const harms = new Set(shown.flatMap(provenHarms));
    // The reported sequence does not replace failures in the job and refund scenarios, which run before the search.
    const isCovered = (one: Batch): boolean =>
      one.history.scenario.batch !== undefined &&
      !shown.includes(one) &&
      (harms.size > 0 || provenHarms(one).length === 0);
    return {
      scenarios: batches.map((one) => (failed.includes(one) && isCovered(one) ? superseded(one) : one)),
      reasons: [],
    };
  }
  if (failed.some((one) => provenHarms(one).length > 0)) return { scenarios: batches, reasons: [] };
  const reason = `${violatedIn(failed)} failed, but no repeat confirmed it. Use \`replay\` to try more often`;
  const unconfirmed = (one: Batch): Batch => ({ ...one, result: "inconclusive", reasons: [reason, ...one.reasons] });
  return { scenarios: batches.map((one) => (failed.includes(one) ? unconfirmed(one) : one)), reasons: [reason] };
}

/** The finished batches of newly generated sequences, without those that shrink or confirm a failure. */
export function searchedIn(histories: readonly History[]): readonly History[] {
  return histories.filter(({ scenario }) => scenario.batch?.purpose === "search" && scenario.finished);
}

export function sequencesIn({ scenario }: History): readonly Sequence[] {
  return scenario.batch?.sequences ?? [];
}

/** Serialises a batch's sequences, so that equal batches can be grouped. */
export function sequencesText(history: History): string {
  return JSON.stringify(sequencesIn(history));
}

/**
 * Returns the sequences whose requests are involved in the violation. Returns all sequences if only the recovery check
 * found it.
 */
export function sequencesBehind(history: History, { attempts }: Pick<Violation, "attempts">): readonly Sequence[] {
  const indexes = history.attempts
    .filter(({ attempt }) => attempts.includes(attempt.id))
    .flatMap(({ attempt }) => sequenceIndexOf(attempt.operation) ?? []);
  return sequencesIn(history).filter((_, index) => indexes.length === 0 || indexes.includes(index));
}

function floorReasons(histories: readonly History[]): readonly string[] {
  const searched = searchedIn(histories);
  const sequences = searched.flatMap(sequencesIn);
  if (sequences.length < SEQUENCES_MIN) {
    return [`only ${counted(sequences.length, "sequence")} ran, and a pass needs ${SEQUENCES_MIN}: raise --budget`];
  }
  const missed = Object.keys(searched[0]?.run.endpoints ?? {}).filter((name) =>
    sequences.every(({ endpoint }) => endpoint !== name),
  );
  if (missed.length > 0) return [`no sequence used ${missed.join(", ")}: raise --budget`];
  const hasPlaced = sequences.some(({ steps }) => steps.some((step) => "phase" in (faultOf(step) ?? {})));
  const hasFired = searched.some(({ faults }) => faults.some(({ phase }) => phase !== null));
  return hasPlaced && !hasFired
    ? ["no request reached the phase of its fault: check operations.<name>.failpoints"]
    : [];
}

/**
 * Lists the harms that need no confirmation run. Includes violated user-defined rules, because their rows are proof.
 */
function provenHarms({ checks }: Judged): readonly string[] {
  return checks
    .flatMap(({ verdict }) => (verdict.result === "fail" ? verdict.violations : []))
    .flatMap(({ harm, rule }) => (PROVEN.includes(harm) ? harm : rule?.name) ?? []);
}

function violatedIn(batches: readonly Judged[]): string {
  const failed = batches.flatMap(({ checks }) => checks).filter(({ verdict }) => verdict.result === "fail");
  return [...new Set(failed.map(({ invariant }) => invariant.id))].join(", ");
}

/** Keeps the batch's result, but replaces its violations with the names of the violated invariants. */
function superseded<Batch extends Judged>(batch: Batch): Batch {
  const checks = batch.checks.filter(({ verdict }) => verdict.result !== "fail");
  return { ...batch, checks, reasons: [`violated ${violatedIn([batch])}; ${SUPERSEDED}`] };
}
