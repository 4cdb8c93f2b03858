/**
 * Measures the total memory of Idemproof's processes in a load that watches tables and Stripe. Excludes the service.
 */
import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { LoadReport } from "../../load/report/load-report.ts";
import { idemproof } from "../testing/command.ts";
import { writeCreditTarget } from "../testing/credit-target.ts";

const LOOK_EVERY_MS = 1_000;
const DATABASES: Readonly<Record<string, string>> = {
  postgres: "${postgres}",
  mysql: "${mysql}",
  sqlite: "${scratch}/credit.db",
};

export interface Soak {
  readonly rate: number;
  readonly seconds: number;
  readonly store: string;
}

export interface SoakMemory {
  readonly peakMib: number;
  readonly removedWindows: number;
  readonly report: LoadReport;
}

export async function soakMemory(directory: string, { rate, seconds, store }: Soak): Promise<SoakMemory> {
  const DATABASE_URL = DATABASES[store];
  if (DATABASE_URL === undefined) throw new Error(`--store: found ${store}, expected one of ${Object.keys(DATABASES)}`);
  const env = { EFFECT: "charge", WORK_MS: "0", LEASE_MS: "60000", DATABASE_URL };
  const target = await writeCreditTarget(join(directory, "soak"), env);
  const reports = join(target, "reports");
  let peakKib = 0;
  const timer = setInterval(async () => {
    const kib = await ownKib();
    peakKib = Math.max(peakKib, kib);
  }, LOOK_EVERY_MS);
  const args = [
    "load",
    target,
    "--rate",
    String(rate),
    "--duration",
    String(seconds),
    "--json",
    "--report-dir",
    reports,
  ];
  const { stdout, stderr } = await idemproof(args).finally(() => clearInterval(timer));
  if (stdout === "" || JSON.parse(stdout).error) throw new Error(stderr);
  const windows = readdirSync(join(reports, "windows")).map(Number);
  const removedWindows = Math.max(...windows) - windows.length;
  return { peakMib: Math.round(peakKib / 1024), removedWindows, report: JSON.parse(stdout) as LoadReport };
}

/** Returns the total resident memory of the descendant processes that run a file of the harness. */
async function ownKib(): Promise<number> {
  const { stdout } = await promisify(execFile)("ps", ["-eww", "-o", "pid=,ppid=,rss=,args="]);
  const all = stdout.split("\n").map((line) => ({ line, numbers: line.trim().split(/\s+/, 3).map(Number) }));
  const below = new Set<number | undefined>([process.pid]);
  for (const parent of below) for (const { numbers } of all) if (numbers[1] === parent) below.add(numbers[0]);
  return all
    .filter(({ line, numbers }) => below.has(numbers[0]) && /harness\/(?!dev\/)/.test(line))
    .reduce((sum, { numbers }) => sum + (numbers[2] ?? 0), 0);
}
