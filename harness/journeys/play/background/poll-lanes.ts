/**
 * One statement may poll several queues, which only its parameters tell apart. Each set of parameters is a lane with its
 * own pace, because an empty poll of one queue says nothing about another.
 */
import { TIME } from "../../../model/text/dates.ts";
import { RANDOM_ID } from "../../../model/text/ids.ts";

/** A statement that repeats faster than this is a loop inside a job, and not polling. */
export const PERIOD_MS_MIN = 15;
const GAPS_KEPT = 12;
/** A parameter that is new in each poll would add lanes without end. */
const LANES_MAX = 200;
/** A long word with a digit names a worker or a claim, and not a queue. */
const TOKEN = /\b(?=[a-z]*\d)[\da-z]{12,}\b/gi;

export interface Pace {
  /** The polling interval. Infinity until one process has sent the statement twice. */
  periodMs: number;
  gapsMs: readonly number[];
  sentAt: number;
}

interface Lane extends Pace {
  hasFoundWork: boolean;
  /** When each process sent its latest poll, if that found nothing. */
  readonly idleAt: Map<unknown, number>;
}

export class PollLanes {
  /** In the order of their latest polls. */
  readonly #lanes = new Map<string, Lane>();

  /** The lanes that have come again. */
  get steady(): readonly Lane[] {
    return [...this.#lanes.values()].filter(({ periodMs }) => periodMs < Infinity);
  }

  note(parameters: string, process: unknown, at: number, isIdle: boolean, firedAt: number): void {
    const id = parameters.replace(TIME, "").replace(RANDOM_ID, "").replace(TOKEN, "");
    const lane = this.#lanes.get(id) ?? {
      periodMs: Infinity,
      gapsMs: [],
      sentAt: at,
      hasFoundWork: false,
      idleAt: new Map(),
    };
    this.#lanes.delete(id);
    this.#lanes.set(id, lane);
    const [oldest = id] = this.#lanes.keys();
    if (this.#lanes.size > LANES_MAX) this.#lanes.delete(oldest);
    lane.sentAt = Math.max(lane.sentAt, at);
    lane.hasFoundWork ||= !isIdle;
    if (isIdle) {
      const lastAt = lane.idleAt.get(process) ?? at;
      if (lastAt > firedAt) noteGap(lane, at - lastAt);
      lane.idleAt.set(process, at);
    } else lane.idleAt.delete(process);
  }
}

export function noteGap(pace: Pace, gapMs: number): void {
  if (gapMs < PERIOD_MS_MIN) return;
  pace.gapsMs = [...pace.gapsMs, gapMs].slice(-GAPS_KEPT);
  // Take a quantile of the gaps, because one delayed poll makes one gap too long and the next too short.
  pace.periodMs = pace.gapsMs.toSorted((one, other) => other - one)[Math.floor(pace.gapsMs.length / 3)] ?? gapMs;
}
