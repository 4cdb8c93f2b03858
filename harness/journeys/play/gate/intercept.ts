/** Hooks into the database proxies and the mocks, so that each statement and outgoing call waits for a handler. */

import type { CallFaults, CallTreatment } from "../../../service/mocks/call-faults.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import type { HeldSession, StepResult } from "../../../service/store-proxy/held-session.ts";
import {
  type Decision,
  type Passing,
  type Position,
  StatementWatch,
} from "../../../service/store-proxy/statement-watch.ts";
import type { Process } from "../background/job-pace.ts";
import type { SeenWrites } from "../service/seen-writes.ts";
import type { Action } from "./breakpoints.ts";

interface Interceptor {
  readonly seenWrites: SeenWrites;
  beforeStatement(passing: Passing, process: Process): Promise<Action>;
  afterStatement(passing: Passing, result: StepResult): Promise<Action>;
  statementFailed(session: HeldSession): void;
  atCall(call: SeenCall, position: Position, faults: CallFaults): Promise<CallTreatment>;
}

/** Returns the function that stops intercepting. */
export function intercept(running: RunningTarget, interceptor: Interceptor): () => void {
  const { storeProxies, workers, dependencies, processor } = running;
  const ofWorkers = (workers?.all ?? []).flatMap(({ name, proxy }) => (proxy ? { name, proxy } : []));
  const processOf = ({ replica }: Passing): Process => ofWorkers[replica - storeProxies.length]?.name ?? replica;
  const stop = new StatementWatch([...storeProxies, ...ofWorkers.map(({ proxy }) => proxy)], {
    ownerOf: () => null,
    likelyOwnerOf: () => null,
    holdsBackground: true,
    decide: async (passing, _, result): Promise<Decision> => {
      if (result) interceptor.seenWrites.note(passing.step.session, passing.step.statement, result.result);
      const action = await (result
        ? interceptor.afterStatement(passing, result)
        : interceptor.beforeStatement(passing, processOf(passing)));
      return action === "go" || action === "cut" || action === "deadlock" ? action : "refuse";
    },
    failed: ({ step }) => {
      // Record the write although it failed, because a part of a failed batch may have been committed.
      interceptor.seenWrites.note(step.session, step.statement);
      interceptor.statementFailed(step.session);
    },
  }).begin();
  const faults = dependencies?.faults ?? processor?.faults;
  if (faults) faults.decide = (call, position) => interceptor.atCall(call, position, faults);
  return () => {
    stop();
    if (faults) faults.decide = undefined;
  };
}
