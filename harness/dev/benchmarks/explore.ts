/**
 * `npm run bench:explore [target …]`: explores each target and prints how many interleavings there are and how long one takes.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { median } from "../../core/median.ts";
import type { Event } from "../../model/run/event.ts";

const MAIN = fileURLToPath(new URL("../../cli/main.js", import.meta.url));
const REFERENCE = fileURLToPath(new URL("../../../../targets/reference", import.meta.url));
const BUDGET = "60s";

async function measure(target: string, folder: string): Promise<void> {
  const args = [MAIN, "explore", target, "--budget", BUDGET, "--report-dir", folder];
  await once(spawn(process.execPath, args, { stdio: ["ignore", "ignore", "inherit"] }), "close");
  const times = new Map<string, number[]>();
  let before = 0;
  for await (const line of createInterface({ input: createReadStream(join(folder, "history.ndjson")) })) {
    const event = JSON.parse(line) as Event;
    if (event.type === "scenario") before = event.at;
    if (event.type === "explored") {
      const name = `${event.scenario} ${event.endpoint} ${event.start}`;
      const took = times.get(name) ?? [];
      const seconds = took.reduce((sum, one) => sum + one, 0) / 1_000;
      process.stdout.write(
        `${name}: ${event.played} interleavings, ${event.left} left, ${seconds.toFixed(1)} s, median ${median(took).toFixed(1)} ms\n`,
      );
    }
    if (event.type !== "order") continue;
    const name = `${event.scenario} ${event.endpoint} ${event.start}`;
    times.set(name, [...(times.get(name) ?? []), (event.at - before) / 1_000]);
    before = event.at;
  }
}

const folder = await mkdtemp(join(tmpdir(), "idemproof-explore-"));
try {
  const given = process.argv.slice(2);
  for (const target of given.length === 0 ? [REFERENCE] : given) await measure(target, folder);
} finally {
  await rm(folder, { recursive: true, force: true });
}
