/**
 * Starts a program as Idemproof starts a replica or a worker of a service. Tests use this to check the line hook, which
 * is the code that Idemproof preloads into those processes.
 */
import { join } from "node:path";
import type { Reaper } from "../../service/process/reaper.ts";

type Start = Parameters<Reaper["start"]>[0];

/** Runs a shell command in `directory`. Its output goes to the file `log` there. */
export function startHooked(
  reaper: Reaper,
  directory: string,
  command: string,
  sender: Start["sender"] = { replica: 0 },
) {
  return reaper.start({
    file: "/bin/sh",
    args: ["-c", command],
    env: { PATH: process.env["PATH"] ?? "" },
    directory,
    log: join(directory, "log"),
    secrets: [],
    stopSignal: "SIGTERM",
    sender,
  });
}
