/**
 * Generates sequences with fast-check. Each uses only two kinds of faults and one competing request (swarm testing). A
 * sequence usually starts with one fault of each kind, because few faults can hit a completed key, and `run` already
 * tests single faults.
 */
import fc, { type Arbitrary } from "fast-check";
import { hasLongLease } from "../../model/run/retry-policy.ts";
import type { Endpoint, PlanContext } from "../../model/run/scenario.ts";
import {
  faultOf,
  isShared,
  type Sequence,
  type SequenceFault,
  type SequenceRequest,
  type SequenceStep,
} from "../../model/run/sequence.ts";
import { type Family, ownFaults, sharedFaults, variantsOf } from "./sequence-choices.ts";

/** The maximum number of lease expiries in a sequence. More would delay its whole batch. */
const LEASES_MAX = 2;
/** The maximum number of steps that affect other sequences, because a restart takes seconds. */
const SHARED_STEPS_MAX = 2;
/** After these faults a key is usually held until its lease ends. */
const LEAVE_CLAIMS: readonly string[] = ["die", "stall", "kill", "kill-after", "call"];
/** The phases that need an existing key record, so the first request with a key never reaches them. */
const NEED_RECORD: readonly string[] = ["taking-over", "replaying"];

export interface Draw {
  readonly seed: number;
  readonly count: number;
  readonly leaseMs: number;
  /** If true, each sequence has a step that would affect other sequences. If false, none has. */
  readonly isAlone: boolean;
}

type Rival = Omit<SequenceRequest, "replica">;

/**
 * Generates `count` random sequences. Returns none if `isAlone` is set and the service supports no fault that affects
 * other sequences.
 */
export function generateSequences(context: PlanContext, { seed, count, leaseMs, isAlone }: Draw): readonly Sequence[] {
  const sequences = context.endpoints
    .filter((endpoint) => !isAlone || sharedFaults(context, endpoint).length > 0)
    .map((endpoint) =>
      fc
        .tuple(stepsAt(context, endpoint, isAlone), fc.constantFrom(true, true, false))
        .map(([steps, sendsAgain]) => ({ endpoint: endpoint.name, leaseMs, steps, sendsAgain })),
    );
  if (sequences.length === 0) return [];
  // In every second sequence, clients stop at their first success. Adding the seed varies this for sequences that run
  // alone.
  return fc
    .sample(fc.oneof(...sequences), { seed, numRuns: count, unbiased: true })
    .map((one, index) => ((seed + index) % 2 === 0 ? { ...one, sendsAgain: false, stopsAtSuccess: true } : one));
}

function stepsAt(context: PlanContext, endpoint: Endpoint, isAlone: boolean): Arbitrary<SequenceStep[]> {
  const own = ownFaults(context, endpoint);
  const rivals = variantsOf(context, endpoint).map((variant): Rival => ({ key: "A", variant }));
  const rival = fc.constantFrom<Rival>({ key: "A", variant: "plain" }, { key: "B", variant: "plain" }, ...rivals);
  return fc
    .tuple(oneOf(isAlone ? sharedFaults(context, endpoint) : own), oneOf(own), rival)
    .chain(([first, second, other]) =>
      fc.oneof(
        stepsWith(context, [first, second], other, isAlone),
        stepsWith(context, [second, first], other, isAlone),
        // Also use the same kind of fault twice, because two kills on one key would otherwise be too rare.
        { arbitrary: stepsWith(context, [first, first], other, isAlone), weight: isAlone ? 1 : 0 },
      ),
    )
    .map((steps) => withinLimits(context, steps))
    .filter((steps) => steps.some(isShared) === isAlone);
}

function oneOf(families: readonly Family[]): Arbitrary<Family> {
  return families.length === 0 ? fc.constant([]) : fc.constantFrom(...families);
}

function stepsWith(
  { replicas, canKill }: PlanContext,
  [early, late]: readonly [Family, Family],
  rival: Rival,
  isAlone: boolean,
): Arbitrary<SequenceStep[]> {
  const replica = fc.nat(replicas - 1);
  const plain: Rival = { key: "A", variant: "plain" };
  const requestOf = (...choices: Rival[]): Arbitrary<SequenceRequest> =>
    fc.tuple(fc.constantFrom(...choices), replica).map(([one, number]) => ({ ...one, replica: number }));
  const request = requestOf(plain, rival);
  const valid = rival.variant === "invalid" ? requestOf(plain) : requestOf(plain, plain, plain, rival);
  const send = (from: typeof request) => from.map((one): SequenceStep[] => [{ do: "send", request: one }]);
  const atOnce = fc
    .array(request, { minLength: 2, maxLength: 6 })
    .map((requests): SequenceStep[] => [{ do: "send-at-once", requests }]);
  const faulted = (faults: Family) => (faults.length === 0 ? send(valid) : faultedSend(valid, faults));
  const restart = fc
    .tuple(fc.constantFrom("kill", "restart"), replica)
    .map(([how, number]): SequenceStep[] => [{ do: how, replica: number }]);
  const first = fc.oneof({ arbitrary: faulted(early.filter(reachesFreshKey)), weight: 14 }, send(request), atOnce);
  const second = fc.oneof({ arbitrary: faulted(late), weight: 5 }, send(requestOf(rival)), atOnce);
  const later = fc.oneof(faulted([...early, ...late]), send(request), atOnce, {
    arbitrary: restart,
    weight: isAlone && canKill ? 2 : 0,
  });
  return fc.tuple(first, second, fc.array(later, { maxLength: 2 })).map((moves) => moves.flat(2));
}

function reachesFreshKey(fault: SequenceFault): boolean {
  return !("phase" in fault && NEED_RECORD.includes(fault.phase));
}

/**
 * Generates a request with a fault. A lease expiry follows with probability 7/8 if the fault leaves a claim, and 1/8
 * otherwise.
 */
function faultedSend(request: Arbitrary<SequenceRequest>, faults: Family): Arbitrary<SequenceStep[]> {
  return fc.tuple(request, fc.constantFrom(...faults), fc.nat(7)).map(([one, fault, chance]): SequenceStep[] => {
    const sent: SequenceStep = { do: "send", request: one, fault };
    return chance < (LEAVE_CLAIMS.includes(fault.kind) ? 7 : 1) ? [sent, { do: "end-lease" }] : [sent];
  });
}

function withinLimits({ contract }: PlanContext, steps: readonly SequenceStep[]): SequenceStep[] {
  const surplus = [
    ...steps.filter((step) => step.do === "end-lease").slice(hasLongLease(contract) ? 0 : LEASES_MAX),
    ...steps.filter((step) => faultOf(step)?.kind === "stall").slice(LEASES_MAX),
    ...steps.filter(isShared).slice(SHARED_STEPS_MAX),
  ];
  return steps.filter((step) => !surplus.includes(step));
}
