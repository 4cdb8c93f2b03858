/**
 * Lists simpler variants of a failed sequence, so that they can run as one batch. The shrinker of fast-check is too
 * slow here, because it tries one value at a time and each try takes seconds.
 */
import {
  faultOf,
  isShared,
  requestsOf,
  type Sequence,
  type SequenceRequest,
  type SequenceStep,
} from "../../model/run/sequence.ts";

/** Returns the variants, simplest first. Each is strictly simpler than `sequence`, so shrinking terminates. */
export function simplerSequences(sequence: Sequence): readonly Sequence[] {
  const { steps } = sequence;
  const shorter = steps.flatMap((_, from) => steps.slice(from).map((__, more) => steps.toSpliced(from, more + 1)));
  const plainer = steps.flatMap((step, index) => simplerSteps(step).map((simpler) => steps.with(index, simpler)));
  const together = [steps.map(withoutKill), steps.map(withPlainRequests)];
  const distinct = new Map([...shorter, ...plainer, ...together].map((one) => [JSON.stringify(one), one]));
  return [...distinct.values()]
    .filter(([first]) => first !== undefined && first.do !== "end-lease")
    .filter((some) => some.flatMap(requestsOf).length > 0)
    .map((some) => ({ ...sequence, steps: some }))
    .filter((one) => bySimplicity(one, sequence) < 0)
    .sort(bySimplicity);
}

/** Fewer steps come first, then fewer faults, requests, and variants. */
export function bySimplicity(one: Sequence, other: Sequence): number {
  return one.steps.length - other.steps.length || detailsOf(one) - detailsOf(other);
}

function detailsOf({ steps }: Sequence): number {
  const requests = steps.flatMap(requestsOf);
  const rivals = requests.filter(({ key, variant }) => key !== "A" || variant !== "plain");
  return steps.filter(isShared).length + steps.filter(faultOf).length + requests.length + rivals.length;
}

function simplerSteps(step: SequenceStep): readonly SequenceStep[] {
  const requests = requestsOf(step);
  const single = requests.map((request): SequenceStep => ({ do: "send", request }));
  const pairs = requests
    .slice(1)
    .map((_, from): SequenceStep => ({ do: "send-at-once", requests: requests.slice(from, from + 2) }));
  return [...single, ...pairs, withPlainRequests(step)];
}

/** Replaces a kill with a request that dies, which leaves the same state in the store but needs no restart. */
function withoutKill(step: SequenceStep): SequenceStep {
  return step.do === "send" && step.fault?.kind === "kill" ? { ...step, fault: { ...step.fault, kind: "die" } } : step;
}

function withPlainRequests(step: SequenceStep): SequenceStep {
  const plain = (request: SequenceRequest): SequenceRequest => ({ ...request, key: "A", variant: "plain" });
  if (step.do === "send") return { ...step, request: plain(step.request) };
  return step.do === "send-at-once" ? { ...step, requests: step.requests.map(plain) } : step;
}
