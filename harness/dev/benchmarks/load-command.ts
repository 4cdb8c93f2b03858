/**
 * `idemproof load` at the reference, beside tools that record and judge nothing: its open loop against wrk, and its closed
 * loop against plain autocannon. They take turns within one run. Then its memory, for one duration and for ten times that.
 * `npm run bench:load-command`.
 */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import autocannon from "autocannon";
import { median } from "../../core/median.ts";
import type { LoadReport } from "../../report/load-report.ts";
import { idemproof } from "../testing/command.ts";
import { startReference } from "./load-servers.ts";
import { checkWrk, wrk } from "./wrk.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    seconds: { type: "string", default: "10" },
    connections: { type: "string", default: "50" },
    /** 0: do not measure the memory. */
    "memory-seconds": { type: "string", default: "30" },
  },
});
const [rounds = 0, seconds = 0, connections = 0, memorySeconds = 0] = [
  values.rounds,
  values.seconds,
  values.connections,
  values["memory-seconds"],
].map(Number);
const HEADERS = { authorization: "Bearer alice-token", "content-type": "application/json" };
const BODY = { amount: 1999, currency: "usd", item: "book" };
/** Prints the peak memory of the process, with its threads, in KiB. */
const MEMORY_HOOK =
  "--import=data:text/javascript,process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))";
/** wrk finds the limit of the server. An open loop that offers all of it measures a retry storm. */
const OFFERED_SHARE = 0.92;
const MEMORY_RATE = 500;

checkWrk();
const directory = mkdtempSync(join(tmpdir(), "idemproof-load-"));
try {
  await using server = await startReference(directory);
  const target = join(directory, "target.yaml");
  const request = { method: "POST", path: "/orders", body: { ...BODY, reference: "${operation}" } };
  const file = {
    name: "reference",
    urls: [server.url.href],
    callers: { alice: { headers: HEADERS } },
    operations: { order: { request, success: [201], outcome: ["/amount"] } },
    contract: "strict",
    effects: { sql: "select reference as operation, amount from ledger", on: server.database },
  };
  writeFileSync(target, JSON.stringify(file));
  let wrkRate = await wrkAt(server.url);
  await compare(
    "open loop / wrk",
    async () => {
      wrkRate = await wrkAt(server.url);
      return wrkRate;
    },
    () => rateOf(target, ["--rate", String(Math.round(wrkRate * OFFERED_SHARE))]),
  );
  await compare(
    "closed loop / autocannon",
    () => autocannonAt(server.url),
    () => rateOf(target, ["--connections", String(connections)]),
  );
  if (memorySeconds > 0) {
    const [short, long] = [await peakMemory(target, memorySeconds), await peakMemory(target, 10 * memorySeconds)];
    print(
      `memory at ${MEMORY_RATE}/s: ${short} MiB in ${memorySeconds} s, ${long} MiB in ten times that; ratio ${(long / short).toFixed(2)}`,
    );
  }
} finally {
  rmSync(directory, { recursive: true });
}

/** The tables grow with each turn, so each of ours is compared with the turns before and after it. */
async function compare(name: string, theirs: () => Promise<number>, ours: () => Promise<number>): Promise<void> {
  const ratios: number[] = [];
  for (let round = 1, before = await theirs(); round <= rounds; round += 1) {
    const own = await ours();
    const after = await theirs();
    ratios.push((2 * own) / (before + after));
    print(`${name}, round ${round}: ${Math.round(own)}/s between ${Math.round(before)}/s and ${Math.round(after)}/s`);
    before = after;
  }
  print(`${name}: ratio ${median(ratios).toFixed(3)}`);
}

function wrkAt(url: URL): Promise<number> {
  const [key, reference] = [randomUUID(), randomUUID()];
  const request = {
    method: "POST",
    path: "/orders",
    headers: { ...HEADERS, "idempotency-key": key },
    body: JSON.stringify({ ...BODY, reference }),
  };
  return wrk(url, { request, key, reference }, { connections, seconds, script: join(directory, "wrk.lua") });
}

async function autocannonAt(url: URL): Promise<number> {
  const result = await autocannon({
    url: new URL("/orders", url).href,
    connections,
    duration: seconds,
    method: "POST",
    headers: { ...HEADERS, "idempotency-key": "key-[<id>]" },
    body: JSON.stringify({ ...BODY, reference: "autocannon" }),
    idReplacement: true,
  });
  if (result.non2xx + result.errors > 0) throw new Error("autocannon got responses that are not successes");
  return result["2xx"] / result.duration;
}

/** New operations only, as the other tools send. */
async function rateOf(target: string, shape: readonly string[]): Promise<number> {
  const { report } = await load(target, [
    ...shape,
    "--duration",
    String(seconds),
    "--mix",
    "duplicates=0,retries=0,mismatches=0",
  ]);
  return report.figures.achievedRate;
}

async function peakMemory(target: string, duration: number): Promise<number> {
  const { stderr } = await load(target, ["--rate", String(MEMORY_RATE), "--duration", String(duration)], {
    NODE_OPTIONS: MEMORY_HOOK,
  });
  return Math.round(Math.max(...[...stderr.matchAll(/^peak (\d+)$/gm)].map(([, kib]) => Number(kib))) / 1024);
}

async function load(
  target: string,
  args: readonly string[],
  env = {},
): Promise<{ report: LoadReport; stderr: string }> {
  const { stdout, stderr } = await idemproof(
    ["load", target, ...args, "--json", "--report-dir", join(directory, "reports")],
    { env },
  );
  if (stdout === "") throw new Error(stderr);
  const report = JSON.parse(stdout) as LoadReport;
  if (report.judged.operations < report.total.operations || report.violations.length > 0)
    throw new Error(report.reasons.join("\n"));
  return { report, stderr };
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
