/** Plants defects into the data that a load judges: each window, and the totals of changes that name no operation. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readHistory } from "../../history/read-history.ts";
import { sharesIn } from "../../load/judging/window-verdict.ts";
import { type Balances, LoadPlanter } from "../../load/proof/load-planter.ts";
import { loadSchema } from "../../load/report/load-report.ts";
import { WINDOWS_FOLDER } from "../../load/traffic/windows.ts";
import { Conservation } from "../../load/watching/conservation.ts";
import { placeFindings } from "../../load/watching/place-findings.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { withFootprints } from "../../operations/judge/footprints/footprints.ts";
import { plantedBy } from "./histories.ts";
import type { Planted } from "./planted.ts";

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
/** `--lateness` is high, because it does not matter here if the load generator falls behind. */
const SHORT_LOAD = "--rate 30 --duration 3s --lateness 60s --keep-history".split(" ");
const NOBODY = { operations: 0, executions: 0, retries: 0 };

/** `path` is a target file, which gets a short load, or a load's report folder. Returns [] if the load failed. */
export async function plantedIntoLoad(path: string, seed: number): Promise<readonly Planted[]> {
  const folder = /\.ya?ml$/.test(path) ? afterLoad(path, seed) : path;
  const file = join(folder, "load.json");
  if (!existsSync(file)) return [];
  const { violations, proof = [] } = loadSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  if (violations.length > 0) return [];
  const names = readdirSync(join(folder, WINDOWS_FOLDER)).sort();
  const windows = await Promise.all(
    names.map((name) => readHistory(join(folder, WINDOWS_FOLDER, name, "history.ndjson"))),
  );
  const balances = balancesOf(windows);
  const unproved = proof.filter(({ second, missing }) => second === "passes" || missing === "passes");
  const isUnproved = ({ place, reaction }: Planted): boolean =>
    reaction === "passes" && unproved.some(({ operation, name }) => place === `${operation}: ${name}`);
  return windows
    .flatMap((window) => plantedBy(new LoadPlanter(window, balances), window))
    .map((one) => (isUnproved(one) ? { ...one, reaction: "unproved" } : one));
}

function afterLoad(target: string, seed: number): string {
  const folder = join("reports", "latest", "planted", `load-${target.replaceAll(/\W+/g, "-")}`);
  rmSync(folder, { recursive: true, force: true });
  const args = [MAIN, "load", target, ...SHORT_LOAD, "--seed", String(seed), "--report-dir", folder];
  spawnSync(process.execPath, args, { stdio: ["ignore", "ignore", "inherit"] });
  return folder;
}

/**
 * Rebuilds the changes that name no operation, which a load does not store. The load did not fail, so this assumes that
 * each expected change happened.
 */
function balancesOf(windows: readonly RunHistory[]): Balances {
  const conservation = new Conservation();
  for (const [index, window] of windows.entries()) {
    const shares = sharesIn(withFootprints(window));
    for (const { id, must, may, site } of shares)
      conservation.count(id, "usual", { from: index, until: index }, site === null && may < Infinity ? may : must);
    conservation.setWindow(index + 1, { openedAt: index, shares, suspects: NOBODY, interrupted: NOBODY }, []);
  }
  const run = windows[0]?.run;
  if (!run) throw new Error("the load has no window");
  const readings = windows.flatMap(({ tables }) => [...(tables?.values() ?? [])]);
  const facts = {
    run,
    rules: readings[0]?.rules ?? { count: [], ignore: [], queried: [], records: [] },
    shard: { index: 1, count: 1 },
    endedAt: windows.length,
    isVaried: readings.some(({ ofLoad }) => ofLoad?.varied.length),
    isCrowded: false,
    isBusy: false,
    hasWaited: true,
    isLimited: false,
  };
  return { conservation, endedAt: facts.endedAt, findingsAt: (planted, id) => placeFindings(planted, id, facts) };
}
