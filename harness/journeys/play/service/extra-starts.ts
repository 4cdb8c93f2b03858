/**
 * Triggers a job that the service runs at startup, by starting one more process, as a rolling deployment does. The
 * existing replicas keep running. So their login sessions survive, and a request to them can race with that job.
 */

import type { JobOfStart } from "../../../model/run/timed-job.ts";
import { outcomeOfExit } from "../../../model/target/command.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { accepts } from "../../../service/network/port.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import { until } from "../../../service/until.ts";
import type { Startup } from "../background/startups.ts";
import type { Gate } from "../gate/gate.ts";

/**
 * How long to wait for the new process to begin its startup job. After that, we assume that it skips the job and leaves
 * the work to another process.
 */
const BEGINS_MS_MAX = 2_400;
/** Keep the extra process until the service has been idle for this long, in case its job continues. */
const STAYS_MS = 600;
const LOOK_EVERY_MS = 10;

const DONE = outcomeOfExit(0, "");

export class ExtraStarts {
  readonly #running: () => RunningTarget;
  readonly #gate: Gate;
  readonly #processes = new Map<AbortController, Promise<unknown>>();

  constructor(running: () => RunningTarget, gate: Gate) {
    this.#running = running;
    this.#gate = gate;
  }

  /** Starts the extra process. Resolves when its job has begun and `isOver` returns true, or when the process exits. */
  async run(job: JobOfStart, replica: number, signal: AbortSignal, isOver: () => boolean): Promise<Outcome> {
    const { commands, storeProxies, folder } = this.#running();
    const { startups, open } = this.#gate;
    if (!commands || !folder) return { kind: "refused", reason: "no further process can be started" };
    // Allow only one extra process for each replica. Two would share that replica's database proxy, and we could not
    // tell their statements apart.
    if ([...startups.all].some(({ process }) => process === replica)) return DONE;
    const proxy = storeProxies[replica];
    const olderSessions = new Set(proxy?.sessions);
    const startup: Startup = { process: replica, statements: job.statements, olderSessions, hasBegun: false };
    startups.all.add(startup);
    // Do not trace the statements that the new process sends before its startup job begins.
    // Otherwise a lock that a migration takes would be mistaken for a lock of the job.
    if (proxy)
      proxy.isUntraced = (session) => startups.all.has(startup) && !startup.hasBegun && !olderSessions.has(session);
    const stop = new AbortController();
    try {
      const { port, ended } = await commands.startExtra(job.command, replica, stop.signal);
      let exit: Outcome | undefined;
      const forget = (outcome: Outcome) => {
        exit = outcome;
        this.#processes.delete(stop);
      };
      this.#processes.set(stop, ended.then(forget));
      const wait = (isMet: () => boolean | Promise<boolean>, ms = Infinity) =>
        until(() => exit !== undefined || signal.aborted || isMet(), ms, LOOK_EVERY_MS);
      // If the startup job fails, the process may neither open its port nor exit. So also stop waiting when it is idle.
      const hasGivenUp = () => startup.hasBegun && isOver() && this.#gate.isQuiet(BEGINS_MS_MAX);
      if (job.listens) await wait(() => hasGivenUp() || accepts(port));
      await wait(() => startup.hasBegun, BEGINS_MS_MAX + (job.listens ? 0 : folder.startMs));
      await wait(isOver);
      const isIdle = () => exit !== undefined || (this.#gate.isQuiet(STAYS_MS) && open.held.size === 0);
      if (signal.aborted) stop.abort();
      else void until(isIdle, Infinity, LOOK_EVERY_MS).then(() => stop.abort());
      return exit ?? DONE;
    } finally {
      startups.all.delete(startup);
    }
  }

  async stopAll(): Promise<void> {
    for (const stop of this.#processes.keys()) stop.abort();
    await Promise.all(this.#processes.values());
  }
}
