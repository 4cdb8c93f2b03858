/** Starts a server on a free port of loopback and waits until it is ready. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure, type LikelyFix, messageOf, type ServiceTrouble } from "../../core/fail.ts";
import { unlessAborted } from "../abort.ts";
import { freePort, isPortTaken } from "../network/port.ts";
import { exitInWords } from "../process/exit-in-words.ts";
import { failedLines } from "../process/log-excerpt.ts";
import { type KeptProcess, lastLines } from "../process/reaper.ts";
import { endOfLog, fixLine } from "./likely-fix.ts";
import type { Patience } from "./patience.ts";
import type { Checks } from "./progress-signs.ts";

/** How many ports are tried if a server finds its port taken. */
const TRIES_MAX = 3;
/** The pause between readiness checks. It grows over time, so that the checks do not take CPU from a slow start. */
const BETWEEN_CHECKS = { minMs: 10, maxMs: 200, shareOfWait: 0.02 };

const SILENT = "it neither listens nor logs. Check that the command starts the server, and on the port ${port}";

/** Thrown by a readiness check if the port is not open yet. */
export class ClosedPort extends Error {}

/** Thrown by a readiness check if the server does not respond or consume messages yet. */
export class NoResponse extends Error {}

export interface Readiness {
  /** The server's name in messages, such as "PostgreSQL". */
  readonly name: string;
  /** The replica's number, if the server is a replica of the service. */
  readonly replica?: number;
  readonly readyMs: number;
  /** Where the user can change `readyMs`, such as `start.readyMs`. */
  readonly readyMsKey?: string;
  readonly signal: AbortSignal;
  /** Creates a timeout that is extended while the process makes progress. Used for replicas. */
  readonly patienceFor?: (process: KeptProcess) => Patience;
  /** For a replica: suggests a fix from its log. */
  readonly fixIn?: (log: string) => LikelyFix | null;
  /** Called after each check that failed. */
  readonly onProblem?: (problem: unknown, log: string) => Promise<void>;
}

export interface ServerStart<Server> extends Readiness {
  /** The port for the first try. Default: a free port. */
  readonly port?: number | undefined;
  /** `tries` counts from 1. */
  start(port: number, tries: number): Promise<Server>;
  /** Runs one readiness check. Throws an error with the reason if the server is not ready. */
  check(server: Server): Promise<void>;
}

/** Starts the server and waits until it is ready. Retries on another port if another process takes the port first. */
export async function startOnFreePort<Server extends { readonly process: KeptProcess }>(
  options: ServerStart<Server>,
): Promise<Server> {
  for (let tries = 1; ; tries += 1) {
    const server = await options.start((tries === 1 && options.port) || (await freePort()), tries);
    try {
      await untilReady(server.process, () => options.check(server), options);
      return server;
    } catch (error) {
      options.signal.throwIfAborted();
      const { exit, log } = server.process;
      const isTaken = exit !== null && isPortTaken(await lastLines(log));
      if (tries === TRIES_MAX || !isTaken) throw error;
    }
  }
}

/** Throws when the process ends first, or is not ready in time. */
export async function untilReady(
  process: KeptProcess,
  check: () => Promise<void>,
  { name, replica, readyMs, readyMsKey, signal, onProblem, fixIn, patienceFor }: Readiness,
): Promise<void> {
  const began = performance.now();
  const patience = patienceFor?.(process);
  const service = (isLate: boolean) =>
    replica === undefined ? undefined : ({ at: "start", replica, isLate } as const);
  for (;;) {
    const askedAt = performance.now();
    const problem = await unlessAborted(signal, problemOf(check));
    // Also check that the process runs, because the response may come from another process that took the port first.
    if (problem === null && process.exit === null) return;
    if (process.exit !== null) {
      const how = `${exitInWords(process.exit)}${process.exit.code === 0 ? whyEnded(await endOfLog(process.log)) : ""}`;
      throw await notReady(`${name} ended with ${how} before it was ready`, process, problem, {
        service: service(false),
        fixIn,
      });
    }
    const waitedMs = performance.now() - began;
    if (patience ? await patience.isOver(checksOf(problem, performance.now() - askedAt)) : waitedMs > readyMs) {
      const limit =
        patience?.inWords(readyMsKey ?? "") ??
        `within ${readyMs} ms${readyMsKey === undefined ? "" : ` (${readyMsKey})`}`;
      throw await notReady(`${name} was not ready ${limit}: ${messageOf(problem)}`, process, problem, {
        service: service(true),
        fixIn:
          fixIn &&
          ((log) => fixIn(log) ?? (log.trim() === "" && problem instanceof ClosedPort ? { text: SILENT } : null)),
      });
    }
    await onProblem?.(problem, process.log);
    const { minMs, maxMs, shareOfWait } = BETWEEN_CHECKS;
    await sleep(Math.min(maxMs, Math.max(minMs, waitedMs * shareOfWait)), undefined, { signal });
  }
}

/** Classifies a failed readiness check. Of all response statuses, only 503 means that the service is still starting. */
function checksOf(problem: unknown, tookMs: number): Checks {
  if (problem instanceof ClosedPort || problem instanceof NoResponse) return { isServing: false, respondingMs: 0 };
  return { isServing: !(problem instanceof Failure && problem.refusal?.status === 503), respondingMs: tookMs };
}

function whyEnded(log: string): string {
  const hasUsage = /^\s*(usage|(available )?commands)\b.*:/im.test(log);
  return hasUsage
    ? " (it printed its usage: check the program and its arguments)"
    : " (the command must stay in the foreground)";
}

function problemOf(check: () => Promise<void>): Promise<unknown> {
  return check().then(
    () => null,
    (error: unknown) => error,
  );
}

async function notReady(
  what: string,
  process: KeptProcess,
  cause: unknown,
  { service, fixIn }: { readonly service: ServiceTrouble | undefined; readonly fixIn: Readiness["fixIn"] | undefined },
): Promise<Failure> {
  const { log, exit } = process;
  const lines = await failedLines(process);
  const text = await endOfLog(log);
  const fix = fixIn?.(text) ?? undefined;
  const message = `${what}${poolerHint(text)}; its last lines:\n${lines}${fixLine(fix?.text)}`;
  return new Failure("not-ready", message, { cause, service, exitCode: exit?.code, log: lines, fix });
}

/** Explains an error of a connection pooler in the log, which a stack trace of the target can hide. */
export function poolerHint(log: string): string {
  const [, setting] = /unsupported startup parameter(?: in options)?: (\w+)/.exec(log) ?? [];
  if (setting === undefined) return "";
  return `: the pooler in front of the database refuses the setting ${setting} (give --database the URL of the server itself, or name the setting in PgBouncer's ignore_startup_parameters)`;
}
