/** Finds the TCP ports on which a started process and its descendants listen. */
import { execFile } from "node:child_process";
import { listenersOf } from "../sandbox/listeners.ts";
import type { Endpoint } from "../sandbox/policy.ts";
import { treeOf } from "./process-group.ts";

const LSOF_MS = 5_000;

/** `leader` is the leader of a process group. The result is also empty if this system cannot report ports. */
export async function listeningPorts(leader: number): Promise<readonly Endpoint[]> {
  return process.platform === "linux" ? listenersOf(treeOf(leader)) : listenersByLsof(leader);
}

/** Finds the listening ports with `lsof`. Used on macOS, which has no `/proc`. */
export function listenersByLsof(group: number): Promise<readonly Endpoint[]> {
  const args = ["-nP", "-a", "-g", String(group), "-iTCP", "-sTCP:LISTEN", "-Fn"];
  return new Promise((resolve) => {
    // Ignore the error, because `lsof` also exits with 1 if nothing listens.
    execFile("lsof", args, { timeout: LSOF_MS }, (_, output) => {
      const found = [...output.matchAll(/^n\[?(.*?)\]?:(\d+)$/gm)];
      resolve(found.map(([, host = "", port]) => ({ host: host === "*" ? "0.0.0.0" : host, port: Number(port) })));
    });
  });
}
