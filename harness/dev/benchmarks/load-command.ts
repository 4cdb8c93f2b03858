/**
 * Compares `idemproof load` with tools that neither record nor judge. The tools take turns. There are three parts:
 *
 * - `trivial` compares our closed loop with autocannon, on a server that does no work. It shows Idemproof's overhead.
 * - `reference` compares our open loop with wrk and our closed loop with autocannon, on a service with a database.
 * - `memory` compares a load with one that is ten times as long. Both watch tables and Stripe.
 *
 * `npm run bench:load-command` takes about five minutes.
 * For a soak test alone, add `-- --only memory --memory-seconds 180`.
 */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import autocannon from "autocannon";
import { median } from "../../core/median.ts";
import type { LoadReport } from "../../load/report/load-report.ts";
import { runProcess } from "../testing/command.ts";
import { startReference, startTrivialServer } from "./load-servers.ts";
import { soakMemory } from "./soak-memory.ts";
import { checkWrk, wrk } from "./wrk.ts";

const { values } = parseArgs({
  options: {
    /** The part to run: trivial, reference, or memory. */
    only: { type: "string" },
    /** The value 0 skips the comparison of rates. */
    rounds: { type: "string", default: "3" },
    /** The duration of each tool's turn. */
    seconds: { type: "string" },
    connections: { type: "string", default: "50" },
    /** The default has no repeats, because the other tools send none. With repeats, request rates are compared. */
    mix: { type: "string", default: "duplicates=0,retries=0,mismatches=0" },
    /** The value 0 skips the memory measurement. */
    "memory-seconds": { type: "string", default: "6" },
    "memory-rate": { type: "string", default: "300" },
    /** The store for the soak test: postgres, mysql, or sqlite. */
    store: { type: "string", default: "postgres" },
  },
});
const [rounds = 0, connections = 0, memorySeconds = 0] = [
  values.rounds,
  values.connections,
  values["memory-seconds"],
].map(Number);
const SECONDS = { trivial: Number(values.seconds ?? 10), reference: Number(values.seconds ?? 3) };
const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
const PARTS = { trivial: compareAtTrivialServer, reference: compareAtReference, memory: compareMemory };
const HEADERS = { authorization: "Bearer alice-token", "content-type": "application/json" };
const BODY = { amount: 1999, currency: "usd", item: "book" };
/**
 * The share of wrk's rate that the open loop offers. wrk saturates the server, so its full rate causes a retry storm.
 */
const OFFERED_SHARE = 0.92;

interface Turn {
  readonly rate: number;
  /** The tool's total CPU time per request. For Idemproof, this includes startup and judging. */
  readonly cpuMicros?: number;
  /** The time from Idemproof's start to its verdict. Not set for other tools. */
  readonly verdictSeconds?: number;
}

if (values.only !== undefined && !Object.hasOwn(PARTS, values.only))
  throw new Error(`--only: found ${values.only}, expected one of ${Object.keys(PARTS).join(", ")}`);
const directory = mkdtempSync(join(tmpdir(), "idemproof-load-"));
try {
  for (const [name, part] of Object.entries(PARTS))
    if (name === (values.only ?? name) && (name === "memory" ? memorySeconds : rounds) > 0) await part();
} finally {
  rmSync(directory, { recursive: true });
}

/** Here autocannon repeats one identical request, which is the cheapest possible work for a load tool. */
async function compareAtTrivialServer(): Promise<void> {
  await using server = await startTrivialServer();
  const target = writeTarget(server.url, {
    name: "trivial",
    contract: { extends: "neutral", fingerprint: "none" },
    tables: { undecided: "warn" },
  });
  await compare(
    "trivial server, closed loop / autocannon",
    () => autocannonAt(server.url, SECONDS.trivial, false),
    () => loadAt(target, SECONDS.trivial, ["--connections", String(connections), "--no-watch"]),
  );
}

async function compareAtReference(): Promise<void> {
  checkWrk();
  await using server = await startReference(directory);
  const effects = { sql: "select reference as operation, amount from ledger", on: server.database };
  const target = writeTarget(server.url, { name: "reference", contract: "strict", effects });
  const seconds = SECONDS.reference;
  let wrkRate = await wrkAt(server.url, seconds);
  const watching = [
    ["watching off", ["--no-watch"]],
    ["watching on", []],
  ] as const;
  for (const [name, flags] of watching) {
    await compare(
      `open loop / wrk, ${name}`,
      async () => {
        wrkRate = await wrkAt(server.url, seconds);
        return { rate: wrkRate };
      },
      () => loadAt(target, seconds, ["--rate", String(Math.round(wrkRate * OFFERED_SHARE)), ...flags]),
    );
  }
  await compare(
    "closed loop / autocannon, watching off",
    () => autocannonAt(server.url, seconds, true),
    () => loadAt(target, seconds, ["--connections", String(connections), "--no-watch"]),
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

/** The tables grow with each turn, so each of our turns is compared with the other tool's turns before and after it. */
async function compare(name: string, theirs: () => Promise<Turn>, ours: () => Promise<Turn>): Promise<void> {
  const text = ({ rate, cpuMicros, verdictSeconds }: Turn): string => {
    const verdict = verdictSeconds === undefined ? "" : `, verdict after ${verdictSeconds.toFixed(1)} s`;
    return `${Math.round(rate)}/s${cpuMicros === undefined ? "" : ` (${Math.round(cpuMicros)} µs of CPU${verdict})`}`;
  };
  const ratios: number[] = [];
  for (let round = 1, before = await theirs(); round <= rounds; round += 1) {
    const own = await ours();
    const after = await theirs();
    ratios.push((2 * own.rate) / (before.rate + after.rate));
    print(`${name}, round ${round}: ${text(own)} between ${text(before)} and ${text(after)}`);
    before = after;
  }
  print(`${name}: ratio ${median(ratios).toFixed(3)}`);
}

function writeTarget(url: URL, parts: object): string {
  const target = join(directory, "target.yaml");
  const request = { method: "POST", path: "/orders", body: { ...BODY, reference: "${operation}" } };
  const operations = { order: { request, success: [201], outcome: ["/amount"] } };
  writeFileSync(
    target,
    JSON.stringify({ urls: [url.href], callers: { alice: { headers: HEADERS } }, operations, ...parts }),
  );
  return target;
}

function wrkAt(url: URL, seconds: number): Promise<number> {
  const [key, reference] = [randomUUID(), randomUUID()];
  const request = {
    method: "POST",
    path: "/orders",
    headers: { ...HEADERS, "idempotency-key": key },
    body: JSON.stringify({ ...BODY, reference }),
  };
  return wrk(url, { request, key, reference }, { connections, seconds, script: join(directory, "wrk.lua") });
}

async function autocannonAt(url: URL, seconds: number, hasNewKeys: boolean): Promise<Turn> {
  const before = process.cpuUsage();
  const result = await autocannon({
    url: new URL("/orders", url).href,
    connections,
    duration: seconds,
    method: "POST",
    headers: { ...HEADERS, "idempotency-key": "key-[<id>]" },
    body: JSON.stringify({ ...BODY, reference: "autocannon" }),
    idReplacement: hasNewKeys,
  });
  if (result.non2xx + result.errors > 0) throw new Error("autocannon got responses that are not successes");
  const { user, system } = process.cpuUsage(before);
  return { rate: result["2xx"] / result.duration, cpuMicros: (user + system) / result["2xx"] };
}

async function loadAt(target: string, seconds: number, shape: readonly string[]): Promise<Turn> {
  const size = ["--duration", String(seconds), "--mix", values.mix];
  const args = ["load", target, ...shape, ...size, "--json", "--report-dir", join(directory, "reports")];
  const from = performance.now();
  const { stdout, stderr } = await runProcess(
    "sh",
    ["-c", '"$@"; times >&2', "sh", process.execPath, MAIN, ...args],
    {},
  );
  const verdictSeconds = (performance.now() - from) / 1000;
  if (stdout === "" || JSON.parse(stdout).error) throw new Error(stderr);
  const { judged, total, figures, violations, reasons } = JSON.parse(stdout) as LoadReport;
  // The trivial server has no effects, so the result cannot be a pass. Check instead that every operation was judged.
  const hasGaps = judged.hasGroundTruth && judged.gaps.length > 0;
  if (judged.operations < total.operations || hasGaps || violations.length > 0) throw new Error(reasons.join("\n"));
  const times = [...stderr.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  const cpuSeconds = times.reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0);
  return { rate: figures.requestRate, cpuMicros: (cpuSeconds * 1e6) / total.requests, verdictSeconds };
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
