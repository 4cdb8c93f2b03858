/**
 * Ends a load after its traffic. Waits for the clients, their jobs, and an idle service, and then retries the keys that
 * have no final response.
 */

import type { Progress } from "../model/run/progress.ts";
import { TIME_IS_OVER } from "./deadline.ts";
import { showTimeLeft } from "./live-line.ts";
import { spanSubject } from "./operation-span.ts";
import { countText } from "./report/load-words.ts";
import { untilIdle } from "./shapes/idle-service.ts";
import type { PacedLoad } from "./shapes/running-load.ts";

/** The service counts as down only after failing for this long, because a rate limit often resets each minute. */
const DOWN_MS_MIN = 60_000;

const WAITS = {
  clients: "responses and jobs",
  replicas: "a replica to start again",
  idle: "the service to be idle",
  keys: "the last retries and late jobs",
} as const;

export interface ServiceEnd {
  /** The marker of a plain operation sent after the load. */
  readonly lastMarker: string | null;
  readonly stillDown: string | null;
  /** A sentence about what the deadline cut off, or null. */
  readonly gap: string | null;
}

export interface EndingTraffic {
  /** Resolves when the traffic has ended and every injected fault is removed. */
  readonly traffic: Promise<void>;
  readonly supervisor: Disposable;
  /** The latency of the idle service. */
  readonly usualMs: number;
  readonly progress: Progress;
}

export async function waitForService(load: PacedLoad, ending: EndingTraffic): Promise<ServiceEnd> {
  const { clients, deadline, meter, windows } = load;
  const state: State = { waitsFor: "clients", since: 0, lastMarker: null, stillDown: null };
  using _ = showTimeLeft(ending.progress, deadline, "service", () => {
    const { operations } = clients.unfinished;
    return `waiting for ${WAITS[state.waitsFor]}${operations === 0 ? "" : `: ${countText(operations)} operations left`}`;
  });
  const isCut = (await deadline.within("service", wait(load, ending, state))) === TIME_IS_OVER;
  const { waitsFor, since, lastMarker, stillDown } = state;
  const stopped = stillDown !== null && load.remote?.whyStopped;
  if (stopped) return { lastMarker, stillDown: null, gap: stopped };
  if (!isCut || (stillDown !== null && performance.now() - since >= DOWN_MS_MIN))
    return { lastMarker, stillDown, gap: null };
  const { unfinished } = clients;
  const what =
    unfinished.operations > 0
      ? `${spanSubject(unfinished, meter)} not followed to the end`
      : `${windows ? spanSubject(windows.all, meter) : "the users were"} not checked for late work`;
  return {
    lastMarker,
    stillDown: null,
    gap: `${what}: Idemproof was still waiting for ${WAITS[waitsFor]} ${deadline.when}`,
  };
}

interface State {
  waitsFor: keyof typeof WAITS;
  /** When the wait for the idle service began. */
  since: number;
  lastMarker: string | null;
  stillDown: string | null;
}

async function wait(load: PacedLoad, { traffic, supervisor, usualMs }: EndingTraffic, state: State): Promise<void> {
  const { clients, stage, signal } = load;
  await clients.settled();
  state.waitsFor = "replicas";
  await traffic;
  await stage.running.supervision?.settled();
  supervisor[Symbol.dispose]();
  if (signal.aborted) return;
  state.waitsFor = "idle";
  state.since = performance.now();
  const idle = await untilIdle(load, usualMs, (down) => {
    state.stillDown = down;
  });
  state.lastMarker = idle.marker;
  state.stillDown = idle.down;
  state.waitsFor = "keys";
  if (idle.down === null) await clients.finish(load.patientTransport);
}
