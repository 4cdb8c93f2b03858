/**
 * Runs several generated `fuzz` sequences concurrently as one scenario, because they spend most of their time waiting
 * for leases.
 */
import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import type { PlanContext, Scenario, Step } from "../../model/run/scenario.ts";
import { type Batch, faultOf, isShared, requestsOf, type Sequence } from "../../model/run/sequence.ts";
import { times } from "./attempts.ts";
import { sequenceSteps } from "./sequence-steps.ts";

/**
 * The maximum number of concurrent sequences (lanes). More would delay each other. A target with smaller bursts gets
 * fewer.
 */
const LANES_MAX = 24;
/** The delay between the starts of concurrent sequences, so that their requests do not all arrive at once. */
const STAGGER_MS = 40;
/** The maximum number of stalled requests per replica. Each may hold a connection, and a pool may be small. */
const STALLS_MAX = 3;

const TITLES = { search: "Search", shrink: "Shrink", confirm: "Confirm", replay: "Replay" };

export function batchScenario(id: string, batch: Batch): Scenario {
  const { purpose, sequences } = batch;
  return {
    id,
    title: `${TITLES[purpose]}: ${counted(sequences.length, "generated sequence")}`,
    requirement:
      "After any sequence of requests and faults, each client gets a correct final response, and its operation " +
      "takes effect at most once",
    exercises: [],
    faulty: true,
    isLong: true,
    usesLinks: sequences.some(({ steps }) => steps.some((step) => faultOf(step)?.kind === "lose-response")),
    batch,
    plan(context) {
      const [lack] = sequences.flatMap((sequence) => lacksOf(context, sequence));
      if (lack !== undefined)
        return { lacking: `the sequence needs ${lack}, which this service no longer has: run \`fuzz\` again` };
      const lanes = lanesOf(sequences, laneCountOf(context)).map((lane, number): readonly Step[] => [
        { do: "wait", ms: number * STAGGER_MS },
        ...lane.flatMap((sequence) => sequenceSteps({ context, sequence, index: sequences.indexOf(sequence) })),
      ]);
      return [{ do: "together", lanes }];
    },
  };
}

export function laneCountOf({ bursts }: PlanContext): number {
  return Math.min(LANES_MAX, Math.max(...bursts));
}

/**
 * Selects the first sequence and the others that can run with it. Each lane runs up to `depth` sequences, one after
 * another.
 */
export function firstBatch(sequences: readonly Sequence[], laneCount: number, depth = 1): readonly Sequence[] {
  if (sequences[0]?.steps.some(isShared)) return sequences.slice(0, 1);
  const own = sequences.filter(({ steps }) => !steps.some(isShared));
  const fitting = new Set(lanesOf(own, laneCount).flatMap((lane) => lane.slice(0, depth)));
  return own.filter((one) => fitting.has(one));
}

/**
 * Distributes sequences over lanes that run concurrently. Sequences that stall a request get few lanes, to limit
 * concurrent stalls.
 */
function lanesOf(sequences: readonly Sequence[], laneCount: number): readonly (readonly Sequence[])[] {
  const stalling = sequences.filter((one) => stalledReplica(one) !== undefined);
  const stallLanes = [...grouped(stalling, stalledReplica).values()].flatMap((some) =>
    dealt(some, Math.min(STALLS_MAX, Math.ceil(laneCount / 4))),
  );
  const others = sequences.filter((one) => !stalling.includes(one));
  return [...stallLanes, ...dealt(others, Math.max(1, laneCount - stallLanes.length))];
}

function stalledReplica({ steps }: Sequence): number | undefined {
  return steps.filter((step) => faultOf(step)?.kind === "stall").flatMap(requestsOf)[0]?.replica;
}

function dealt(sequences: readonly Sequence[], laneCount: number): readonly (readonly Sequence[])[] {
  return times(Math.min(laneCount, sequences.length), (number) =>
    sequences.filter((_, index) => index % laneCount === number - 1),
  );
}

/**
 * Lists what a stored sequence needs but the target no longer has. Without its fault, the sequence would pass and prove
 * nothing.
 */
function lacksOf({ endpoints, replicas, links }: PlanContext, { endpoint, steps }: Sequence): readonly string[] {
  const { phases, statements = [] } = endpoints.find(({ name }) => name === endpoint) ?? {};
  if (phases === undefined) return [`the operation ${endpoint}`];
  return steps.flatMap((step) => {
    const fault = faultOf(step);
    if (fault && "phase" in fault && !phases.includes(fault.phase)) return [`the phase ${fault.phase}`];
    if (fault?.kind === "lose-response" && links.client !== "there") return ["Toxiproxy"];
    if (fault?.kind === "at-statement" && !statements[fault.number - 1]?.faults.includes(fault.fault))
      return [`statement ${fault.number}`];
    const used = "replica" in step ? [step] : requestsOf(step);
    return used.filter(({ replica }) => replica >= replicas).map(({ replica }) => `replica ${replica}`);
  });
}
