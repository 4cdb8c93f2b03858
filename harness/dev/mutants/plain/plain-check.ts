/**
 * Checks a mutant's label without Idemproof. It runs the smoke test with duplicates and with each write failing, and
 * compares the effects with a fault-free run. Any harm that it finds is real. It can miss harm, because it never pauses
 * or kills a process.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { Reaper } from "../../../service/process/reaper.ts";
import type { Mutant } from "../mutant.ts";
import { folderOf, writeProject } from "../project-folder.ts";
import { harmOfRaces } from "./plain-races.ts";
import { effectsOf, type PlainService, startPlainly } from "./plain-service.ts";
import { beginTrouble, endLeases, installTriggers, stepsSoFar, type Trouble } from "./trouble.ts";

interface Experiment extends Trouble {
  readonly name: string;
  readonly copies?: number;
  readonly failsCall?: true;
}

const RIVALS = "rivals.mjs";
const RETRIES = 3;
/** A service counts as idle after this time without writes. It is longer than two polling intervals of any service. */
const QUIET_MS = 250;
/** Limits the wait, because a mutant may never become idle. */
const WAITS_MAX = 20;
const plainFetch = globalThis.fetch;

/** Returns the harm that it found, or undefined. It replaces the global `fetch`, so run only one check at a time. */
export async function plainHarmOf(mutant: Mutant, root: string): Promise<string | undefined> {
  if (mutant.service.effects.length === 0 || /\+\w+-tables|\+poller|@/.test(mutant.name))
    throw new Error(
      `found ${mutant.name}, expected a service with \`effects\`, without new names of tables, a poller, or another style`,
    );
  const folder = folderOf(mutant, root);
  const failure = await writeProject(mutant, root);
  if (failure !== undefined) throw new Error(failure);
  await using reaper = new Reaper();
  await using service = await startPlainly(mutant, folder, reaper);
  await installTriggers(service.database);
  const run = (experiment: Experiment) =>
    effectsAfter(experiment, service, folder, mutant.service.effects).catch((error: Error) => error);
  const expected = await run({ name: "a calm run" });
  if (expected instanceof Error) return `in a calm run: ${expected.message}`;
  for (const experiment of experimentsFor(await stepsSoFar(service.database))) {
    const actual = await run(experiment);
    if (actual !== expected) return `after ${experiment.name}: ${actual}, not ${expected}`;
  }
  return RIVALS in mutant.files ? await harmOfRaces(join(folder, RIVALS), service, mutant.service.effects) : undefined;
}

function experimentsFor(steps: number): readonly Experiment[] {
  return [
    { name: "four copies at once", copies: 4, seconds: 0.03 },
    { name: "a failed call", failsCall: true },
    ...Array.from({ length: steps }, (_, index) => ({ name: `an error at step ${index + 1}`, failing: index + 1 })),
  ];
}

async function effectsAfter(
  experiment: Experiment,
  service: PlainService,
  folder: string,
  queries: readonly string[],
): Promise<string> {
  const { database, provider, url } = service;
  await beginTrouble(database, experiment);
  provider.effects.clear();
  provider.fails = experiment.failsCall === true;
  process.env["IDEMPROOF_URL"] = url;
  globalThis.fetch = retrying(experiment, service);
  await import(`${pathToFileURL(join(folder, "smoke.mjs"))}?${encodeURIComponent(experiment.name)}`).finally(() => {
    globalThis.fetch = plainFetch;
  });
  await untilQuiet(service);
  await endLeases(database);
  await untilQuiet(service);
  return await effectsOf(service, queries);
}

function retrying({ copies = 1 }: Experiment, { database }: PlainService): typeof fetch {
  return async (url, options) => {
    for (let left = RETRIES; left > 0; left -= 1) {
      // Treat a network error as a failed response, because a server may close the connection after an error.
      const responses = await Promise.all(
        Array.from({ length: copies }, () => plainFetch(url, options).catch(() => Response.error())),
      );
      const success = responses.find(({ ok }) => ok);
      if (success) return success;
      await endLeases(database);
    }
    throw new Error(`each retry of ${new URL(String(url)).pathname} is refused`);
  };
}

async function untilQuiet({ database }: PlainService): Promise<void> {
  for (let left = WAITS_MAX; left > 0; left -= 1) {
    const before = await stepsSoFar(database);
    await sleep(QUIET_MS);
    if ((await stepsSoFar(database)) === before) return;
  }
}
