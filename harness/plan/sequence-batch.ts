/** Sequences mostly wait for leases, so several run at the same time, as one scenario. */
import { counted } from "../core/counted.ts";
import type { PlanContext, Scenario, Step } from "../model/run/scenario.ts";
import { type Batch, faultOf, isShared, requestsOf, type Sequence } from "../model/run/sequence.ts";
import { sequenceSteps } from "./sequence-steps.ts";

/** Sequences begin this far apart, so that a batch is not a burst. */
const STAGGER_MS = 40;
/** A stalled request may hold a connection, and a pool may be small. */
const STALLS_MAX = 3;

const TITLES = { search: "Search", shrink: "Shrink", confirm: "Confirm", replay: "Replay" };

export function batchScenario(id: string, batch: Batch): Scenario {
  const { purpose, sequences } = batch;
  return {
    id,
    title: `${TITLES[purpose]}: ${counted(sequences.length, "generated sequence")}`,
    requirement:
      "After any sequence of requests and faults, each client gets a true final response, and at most one effect",
    exercises: [],
    faulty: true,
    isLong: true,
    usesLinks: sequences.some(({ steps }) => steps.some((step) => faultOf(step)?.kind === "lose-response")),
    batch,
    plan(context) {
      const [lack] = sequences.flatMap((sequence) => lacksOf(context, sequence));
      if (lack !== undefined) return { lacking: `the sequence needs ${lack}, which is not there: run \`fuzz\` again` };
      const lanes = sequences.map((sequence, index): readonly Step[] => [
        { do: "wait", ms: index * STAGGER_MS },
        ...sequenceSteps({ context, sequence, index }),
      ]);
      return [{ do: "together", lanes }];
    },
  };
}

/** The first sequence, and those of the others that can run beside it. */
export function firstBatch(sequences: readonly Sequence[], sizeMax: number): readonly Sequence[] {
  if (sequences[0]?.steps.some(isShared)) return sequences.slice(0, 1);
  const own = sequences.filter(({ steps }) => !steps.some(isShared));
  const surplus = own.filter(({ steps }) => steps.some((step) => faultOf(step)?.kind === "stall")).slice(STALLS_MAX);
  return own.filter((one) => !surplus.includes(one)).slice(0, sizeMax);
}

/** A stored sequence can outlive a part of its target. Without its fault it would pass, and prove nothing. */
function lacksOf({ endpoints, replicas, links }: PlanContext, { endpoint, steps }: Sequence): readonly string[] {
  const phases = endpoints.find(({ name }) => name === endpoint)?.phases;
  if (phases === undefined) return [`the operation ${endpoint}`];
  return steps.flatMap((step) => {
    const fault = faultOf(step);
    if (fault && "phase" in fault && !phases.includes(fault.phase)) return [`the phase ${fault.phase}`];
    if (fault?.kind === "lose-response" && links.client !== "there") return ["Toxiproxy"];
    const used = "replica" in step ? [step] : requestsOf(step);
    return used.filter(({ replica }) => replica >= replicas).map(({ replica }) => `replica ${replica}`);
  });
}
