/**
 * `idemproof load` at the reference, beside tools that record and judge nothing: its open loop against wrk, and its closed
 * loop against plain autocannon. They take turns within one run. Then its memory with tables and Stripe watched, for one
 * duration and for ten times that. `npm run bench:load-command`. The soak alone: `-- --rounds 0 --memory-seconds 180`.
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
import { soakMemory } from "./soak-memory.ts";
import { checkWrk, wrk } from "./wrk.ts";

const { values } = parseArgs({
  options: {
    /** 0: do not compare the rates. */
    rounds: { type: "string", default: "5" },
    seconds: { type: "string", default: "10" },
    connections: { type: "string", default: "50" },
    /** 0: do not measure the memory. */
    "memory-seconds": { type: "string", default: "30" },
    "memory-rate": { type: "string", default: "300" },
    /** Of the soak: postgres, mysql, or sqlite. */
    store: { type: "string", default: "postgres" },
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
/** wrk finds the limit of the server. An open loop that offers all of it measures a retry storm. */
const OFFERED_SHARE = 0.92;

const directory = mkdtempSync(join(tmpdir(), "idemproof-load-"));
try {
  if (rounds > 0) await compareRates();
  if (memorySeconds > 0) await compareMemory();
} finally {
  rmSync(directory, { recursive: true });
}

async function compareRates(): Promise<void> {
  checkWrk();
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
  const watching = [
    ["watching off", ["--no-watch"]],
    ["watching on", []],
  ] as const;
  for (const [name, flags] of watching) {
    await compare(
      `open loop / wrk, ${name}`,
      async () => {
        wrkRate = await wrkAt(server.url);
        return wrkRate;
      },
      () => rateOf(target, ["--rate", String(Math.round(wrkRate * OFFERED_SHARE)), ...flags]),
    );
  }
  await compare(
    "closed loop / autocannon, watching off",
    () => autocannonAt(server.url),
    () => rateOf(target, ["--connections", String(connections), "--no-watch"]),
  );
}

async function compareMemory(): Promise<void> {
  const peaks: number[] = [];
  for (const duration of [memorySeconds, 10 * memorySeconds]) {
    const soak = { rate: Number(values["memory-rate"]), seconds: duration, store: values.store };
    const { peakMib, removedWindows, report } = await soakMemory(directory, soak);
    const result = [report.result, ...report.reasons].join(", ");
    print(`memory at ${soak.rate}/s for ${duration} s: ${peakMib} MiB, ${removedWindows} windows removed, ${result}`);
    peaks.push(peakMib);
  }
  print(`memory: ratio ${((peaks[1] ?? 0) / (peaks[0] ?? 0)).toFixed(2)}`);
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
  const report = await load(target, [
    ...shape,
    "--duration",
    String(seconds),
    "--mix",
    "duplicates=0,retries=0,mismatches=0",
  ]);
  return report.figures.achievedRate;
}

async function load(target: string, args: readonly string[]): Promise<LoadReport> {
  const { stdout, stderr } = await idemproof([
    "load",
    target,
    ...args,
    "--json",
    "--report-dir",
    join(directory, "reports"),
  ]);
  if (stdout === "") throw new Error(stderr);
  const report = JSON.parse(stdout) as LoadReport;
  const { judged, total, violations, reasons } = report;
  if (judged.operations < total.operations || judged.gaps.length + violations.length > 0)
    throw new Error(reasons.join("\n"));
  return report;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
