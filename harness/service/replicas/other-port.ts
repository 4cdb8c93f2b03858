/** Detects a replica that has started but serves HTTP on a different port or host than it was assigned. */

import { Failure } from "../../core/fail.ts";
import { sendOnce } from "../../http/burst/send-once.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { listeningPorts } from "../process/listening-ports.ts";
import { shapeOf } from "../process/log-errors.ts";
import { cpuMsOfGroup } from "../process/process-group.ts";
import type { KeptProcess } from "../process/reaper.ts";
import type { Endpoint } from "../sandbox/policy.ts";
import { endOfLog, isOfOtherServer, portFix } from "../start/likely-fix.ts";
import type { Names } from "../start/target-command.ts";

const BETWEEN_LOOKS_MS = 1_000;
/**
 * The start counts as finished below this share of a core. Before that, a service may have only a metrics port open.
 */
const IDLE_SHARE = 0.1;
const IDLE_LOOKS = 2;
/** Limit for the checks, if the service is never idle or its CPU time is unknown. A new log line restarts the count. */
const LOOKS_MAX = 15;
const REQUEST_MS = 1_000;
const AT_LOOPBACK: Readonly<Record<string, string>> = {
  "0.0.0.0": "127.0.0.1",
  "::": "[::1]",
  "::1": "[::1]",
  "127.0.0.1": "127.0.0.1",
};

export class OtherPort extends Failure {
  /**
   * The port as a target file writes it: `8080`, or a name such as `${port.admin}`. `${port}` means that only the host
   * is wrong.
   */
  readonly written: string;

  constructor({ host, port }: Endpoint, names: Names, replica: number) {
    const name = Object.keys(names).find((one) => /^(port|sharedPort)\b/.test(one) && names[one] === String(port));
    const written = name === undefined ? String(port) : `\${${name}}`;
    const problem =
      name === "port"
        ? `the service listens only at ${host}. Let it listen at 127.0.0.1`
        : portFix(`listens on ${name === undefined ? "the fixed port " : ""}${written}`);
    super("not-ready", problem, { service: { at: "start", replica } });
    this.written = written;
  }
}

/**
 * Returns a function to call while the replica's own port is closed. It sends requests only to that process's ports.
 */
export function otherPortWatch(replica: number, signal: AbortSignal) {
  let last = { at: performance.now(), cpuMs: 0 };
  let [looks, idleLooks] = [0, 0];
  const shapes = new Set<string>();
  /** Ports that do not speak HTTP. They are not tried again, because their server may log an error for each request. */
  const notHttp = new Set<number>();
  return async ({ pid, log }: KeptProcess, names: Names): Promise<OtherPort | null> => {
    if (performance.now() - last.at < BETWEEN_LOOKS_MS) return null;
    const [before, now] = [last, { at: performance.now(), cpuMs: cpuMsOfGroup(pid) ?? Number.NaN }];
    last = now;
    const listening = await listeningPorts(pid);
    const text = listening.length === 0 ? "" : await endOfLog(log);
    const known = shapes.size;
    for (const line of text.split("\n")) shapes.add(shapeOf(line));
    looks = listening.length === 0 || shapes.size > known ? 0 : looks + 1;
    idleLooks =
      listening.length > 0 && now.cpuMs - before.cpuMs < IDLE_SHARE * (now.at - before.at) ? idleLooks + 1 : 0;
    if (idleLooks < IDLE_LOOKS && looks < LOOKS_MAX) return null;
    // The replica may have opened its own port since the last check.
    if (listening.some(({ host, port }) => String(port) === names["port"] && host !== "::1")) return null;
    for (const one of listening) {
      if (notHttp.has(one.port) || isOfOtherServer(text, one.port)) continue;
      const outcome = await asked(one, signal);
      if (outcome?.kind === "responded") return new OtherPort(one, names, replica);
      if (outcome?.kind === "indeterminate" && outcome.reason !== "timeout") notHttp.add(one.port);
    }
    return null;
  };
}

async function asked({ host, port }: Endpoint, signal: AbortSignal): Promise<Outcome | null> {
  if (!(host in AT_LOOPBACK)) return null;
  const request = { method: "GET", path: "/", headers: {}, body: "" };
  const url = new URL(`http://${AT_LOOPBACK[host]}:${port}`);
  return sendOnce(url, request, { timeoutMs: REQUEST_MS, signal });
}
