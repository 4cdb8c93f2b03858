/**
 * Removes a run's containers. The reaper runs this script at the end of the run. On failure, the last output line gives
 * the reason.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { LABEL } from "./container.ts";
import { engine } from "./testcontainers.ts";

const [, , label = "", directory = ""] = process.argv;
try {
  // A run that found no engine has no containers.
  if (existsSync(join(directory, "engine-found"))) await removeAll(label);
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}

/** Finds the containers by label, because a run may be killed before it knows their ids. */
async function removeAll(run: string): Promise<void> {
  const containers = await engine();
  const found = await containers.listContainers({ all: true, filters: { label: [`${LABEL}=${run}`] } });
  await Promise.all(found.map(({ Id }) => containers.getContainer(Id).remove({ force: true, v: true })));
}
