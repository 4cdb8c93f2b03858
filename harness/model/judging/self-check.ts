/**
 * The self-check: before a run passes, it plants a duplicate and a missing write at each place in its history, and
 * verifies that the judge notices them.
 */

import type { Question } from "../run/footprint.ts";
import type { RunHistory } from "../run/history.ts";
import type { ControlResult, PlaceProof } from "../run/proof.ts";
import { PROOF_ATTEMPTS_MAX } from "../run/tolerances.ts";
import type { Judgement } from "./judgement.ts";
import type { AnyPlanter, Place, Victim } from "./place.ts";

type Control = "second" | "missing";

/** A failed run needs no self-check, so `plant` is called only for the others. */
export function withProof(judgement: Judgement, plant: () => AnyPlanter): Judgement {
  const { result, history } = judgement;
  if (result === "fail" || history.ending !== "done") return judgement;
  if (history.attempts > PROOF_ATTEMPTS_MAX) {
    const note = `no defects were planted, because the history has more than ${PROOF_ATTEMPTS_MAX} requests`;
    return { ...judgement, proof: [], history: { ...history, notes: [...history.notes, note] } };
  }
  const { proof, unproved } = proofBy(plant(), history);
  const proved = { ...judgement, proof, unproved };
  if (unproved.length === 0 || history.run?.undecided === undefined) return proved;
  const reasons = [...judgement.reasons, ...new Set(unproved.map(({ message }) => message))];
  return { ...proved, result: "inconclusive", reasons };
}

export function proofBy(planter: AnyPlanter, recorded: RunHistory): Required<Pick<Judgement, "proof" | "unproved">> {
  const rows = planter.places.map((place) => ({ place, row: rowOf(planter, place, recorded) }));
  return {
    proof: rows.map(({ row }) => row),
    unproved: rows.flatMap(({ place, row }) => questionOf(row, place) ?? []),
  };
}

function rowOf(planter: AnyPlanter, place: Place, recorded: RunHistory): PlaceProof {
  const { operation, name, amount, excuses } = place;
  const resultOf = (control: Control): ControlResult => {
    if (excuses.second !== undefined && excuses.missing !== undefined) return "excused";
    const victim = victimFor(control, place.victims, recorded);
    const outcome = victim && planter.outcomeOf(place, control, [victim]);
    if (outcome === "fails" || outcome === "asks") return outcome;
    return outcome === "allowed" || excuses[control] !== undefined ? "excused" : (outcome ?? "untried");
  };
  const [second, missing] = [resultOf("second"), resultOf("missing")];
  const excused = second === "excused" ? "second" : missing === "excused" ? "missing" : null;
  return {
    operation,
    name,
    ...(amount !== undefined && { amount }),
    second,
    missing,
    ...(excused && { excuse: excuses[excused] ?? "allowed by the file" }),
  };
}

/**
 * Chooses the operation that gets the defect. A duplicate goes into a retried one. A missing write goes into an
 * undisturbed one, where it is hardest to detect. Small scenarios are preferred for speed.
 */
function victimFor(control: Control, victims: readonly Victim[], { scenarios }: RunHistory): Victim | undefined {
  const costOf = ({ isDisturbed, isRetried, scenario }: Victim): number => {
    const { attemptCount = 0, otherFaults = [] } = scenarios[scenario] ?? {};
    // A fault of another scenario can hit the operation's background job.
    const risk = 4 * Number(isDisturbed) + 2 * Number(control === "missing" && otherFaults.length > 0);
    return (risk + Number(isRetried !== (control === "second"))) * PROOF_ATTEMPTS_MAX + attemptCount;
  };
  return victims.toSorted((one, other) => costOf(one) - costOf(other))[0];
}

function questionOf({ name, second, missing }: PlaceProof, { choices, advice }: Place): Question | null {
  const open = [
    ...(second === "passes" ? [{ harm: "twice", word: "second" } as const] : []),
    ...(missing === "passes" ? [{ harm: "lost", word: "missing" } as const] : []),
  ];
  if (open.length === 0) return null;
  const message = `a ${open.map(({ word }) => word).join(" or ")} write to ${name} would not have been noticed`;
  return { name, harms: open.map(({ harm }) => harm), message: advice ? `${message}: ${advice}` : message, choices };
}
