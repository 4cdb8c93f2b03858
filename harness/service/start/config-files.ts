/** Writes `start.files`. Each process gets a folder of its own, because ports and store addresses differ. */
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { filledIn } from "../../core/placeholder.ts";
import { templatesOf } from "../../model/target/target-start.ts";
import { freePort } from "../network/port.ts";
import type { Reaper } from "../process/reaper.ts";
import { namedPorts, withUrlParts } from "./start-names.ts";
import type { Names, TargetStart } from "./target-command.ts";

/**
 * Writes the config files. Returns the placeholder values, extended by the parts of each URL and by `files`, the new
 * folder.
 */
export async function withConfigFiles(reaper: Reaper, start: TargetStart, given: Names): Promise<Names> {
  if (start.files === undefined) return withUrlParts(given);
  const files = await reaper.makeDirectory("idemproof-files-");
  const names: Names = { ...withUrlParts(given), files };
  const values = "port" in names ? names : { ...(await sparePorts(start)), ...names };
  for (const [name, template] of Object.entries(templatesOf(start))) {
    await mkdir(dirname(join(files, name)), { recursive: true });
    await writeFile(join(files, name), filledIn(template, values), { mode: 0o600 });
  }
  return names;
}

/**
 * Free ports for a migration or a worker. It reads the same settings as a replica, so the ports in them must be valid.
 */
export async function sparePorts(start: TargetStart): Promise<Names> {
  const named = await namedPorts(start, "port");
  return { ...named, port: String(await freePort()), http2Port: String(await freePort()), replica: "0" };
}
