/** Announces the maximum cost of a load or a bench with `--url` before its first request, and enforces that bound. */
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import type { Remote } from "../../model/target/remote.ts";
import type { Target } from "../../model/target/target.ts";
import { boundOf, boundText } from "../../operations/run/remote/bound.ts";
import { type Bound, meterOf } from "../../operations/run/remote/meter.ts";

/** The initial requests that find the key format, the marker field, and the baseline. */
export const FIRST_REQUESTS = 15;

export interface TrafficCost {
  /** The number of writes without `--max-objects`. Infinity if it depends on the speed of the service. */
  readonly writes: number;
  /** A description of the traffic, such as `20 requests/s for 10 s`. */
  readonly traffic: string;
}

export function announceCost(command: "load" | "bench", target: Target, cost: TrafficCost): void {
  const meter = meterOf(target);
  if (!meter?.remote.isDirect) return;
  meter.bound = boundFor(meter.remote, cost);
  warn(costText(command, meter.remote, cost));
}

/** What `--dry-run` prints. */
export function dryRunText(
  command: "load" | "bench",
  remote: Remote | undefined,
  cost: TrafficCost | undefined,
  isJson = false,
): string {
  if (!remote?.isDirect || cost === undefined)
    throw new Failure(
      "usage",
      `found --dry-run without --url or --curl, expected one of them: a ${command} of a target file has no bound of requests`,
    );
  const bound = boundFor(remote, cost);
  if (!isJson) return `${costText(command, remote, cost)}\nnothing was sent\n`;
  return `${JSON.stringify({ traffic: cost.traffic, bound: bound.writes === Infinity ? null : bound }, null, 2)}\n`;
}

function costText(command: string, remote: Remote, cost: TrafficCost): string {
  const bound = boundFor(remote, cost);
  const what = `this ${command} (${cost.traffic})`;
  if (bound.writes === Infinity)
    return `${what} has no bound: it creates objects as fast as the service can. For a bound: --max-objects 1000`;
  return `${what} costs ${boundText(bound)}${remote.objectsMax === undefined ? ". For fewer: --max-objects 60" : ""}`;
}

function boundFor(remote: Remote, { writes }: TrafficCost): Bound {
  return boundOf({ ...remote, objectsMax: Math.min(writes, remote.objectsMax ?? Infinity) }, 0);
}
