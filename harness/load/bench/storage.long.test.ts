import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { bench } from "./bench.ts";
import { benchMarkdown } from "./report/bench-markdown.ts";
import type { BenchReport } from "./report/bench-report.ts";
import { benchTerminal } from "./report/bench-terminal.ts";
import { storagePlot } from "./report/storage-plot.ts";

const SERVER = join(import.meta.dirname, "../../dev/testing/stored-keys-server.js");
const NOTE_BYTES = 10_000;
const SELECT = "select key, state from keys";
const FILL = `
  insert into keys (key, state, padding, answer, expires_at)
  select '\${prefix}' || number, 'completed', '', '{}', '\${expiresAt}' from generate_series(1, \${count}) number`;

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-storage-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Parts {
  readonly name: string;
  readonly env?: Readonly<Record<string, string | number>>;
  readonly records?: object | null;
  readonly hasLarge?: boolean;
}

/** PostgreSQL cannot compress this text, because no four-byte sequence repeats nearby. */
const NOTE = Array.from({ length: NOTE_BYTES / 5 }, (_, index) => String((index * 7_919) % 100_000).padStart(5, "0"));

function targetOf({ name, env = {}, records = { sql: SELECT, on: "postgres" }, hasLarge = true }: Parts) {
  const file = {
    name,
    start: {
      command: `exec ${process.execPath} ${SERVER}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}", ...env },
      replicas: 1,
      ready: "GET /health",
    },
    operations: {
      create: {
        request: { method: "POST", path: "/orders", body: { reference: "${operation}" } },
        success: [201],
        ...(hasLarge ? { large: { body: { note: NOTE.join("") } } } : {}),
      },
    },
    contract: { extends: "strict", retentionMs: 3000, fingerprint: "none", inFlight: { retryAfter: "optional" } },
    effects: { sql: "select operation from ledger", on: "postgres" },
    ...(records === null ? {} : { records }),
  };
  return parseTarget(file, ".", (complaints) => new Error(complaints.map(({ message }) => message).join()) as never);
}

function benchOf(targets: readonly Parts[], directory: string, expired: number | null = null): Promise<BenchReport> {
  return bench(targets.map(targetOf), invariants, {
    load: { rate: 60, durationMs: 1_500, pace: "exponential", seed: 11 },
    volume: { perDay: 1_000, retentionDays: 7, isAssumed: false },
    expired,
    choices: { again: false },
    thresholds: [],
    // Let requests start late, because the machine may be busy with other work.
    lateMicrosMax: 600_000_000,
    timeoutMs: 10_000,
    directory,
    version: "0",
    command: "test",
    checkCommand: (history) => `check ${history}`,
    runCommand: () => "run",
    signal: new AbortController().signal,
    progress: { step: () => undefined, scenario: () => undefined },
  });
}

function sizesIn({ targets }: BenchReport, target: number) {
  const { sizes = [] } = targets[target]?.storage ?? {};
  const [small, large] = sizes;
  if (small === undefined) throw new Error(targets[target]?.storageNote ?? "nothing was measured");
  return { small, large };
}

describe("the bytes of a record", () => {
  let report: BenchReport;
  beforeAll(async () => {
    const plain = { name: "plain" };
    const padded = { name: "padded", env: { PADDING: 800 }, hasLarge: false };
    report = await benchOf([plain, padded], join(folder, "sizes"));
  });

  test("grow by what the service stores beside the answer, in the row only", () => {
    const [plain, padded] = [sizesIn(report, 0).small, sizesIn(report, 1).small];
    expect(padded.row - plain.row).toBeGreaterThan(790);
    expect(padded.row - plain.row).toBeLessThan(820);
    expect(padded.toast).toBe(0);
    expect(plain.body).toBe(padded.body);
  });

  test("include a large answer outside the row", () => {
    const { small, large } = sizesIn(report, 0);
    expect(large?.body).toBeCloseTo(small.body + NOTE_BYTES, -1);
    expect(large?.toast).toBeGreaterThan(NOTE_BYTES * 0.3);
    expect(large?.row).toBeLessThan(400);
  });

  test("are projected to the volume, and compared with the naive estimate", () => {
    const { row, toast, index, body } = sizesIn(report, 0).small;
    const [projection] = report.targets[0]?.storage?.projections ?? [];
    expect(projection?.records).toBe(7_000);
    expect(projection?.perDayBytes).toBeCloseTo(1_000 * (row + toast + index));
    expect(projection?.naiveBytes).toBeCloseTo(7_000 * body);
  });

  test("include what a cleanup by deletes leaves behind", () => {
    const { cycle, cycleLeft, tables, parts } = report.targets[0]?.storage ?? {};
    expect(tables).toEqual(["keys"]);
    expect(parts).toBe(1);
    expect(cycleLeft).toBeNull();
    expect(cycle?.keptShare).toBeGreaterThan(0.5);
    expect(cycle?.deadShare).toBe(0.2);
  });

  test("are reported only for small answers if the target file has no request with a large one", () => {
    expect(sizesIn(report, 1).large).toBeUndefined();
    expect(report.targets[1]?.storage?.largeLeft).toContain("has no request with a large response");
  });

  test("come from requests that are judged, too", () => {
    expect(report.targets.map(({ verdict }) => verdict)).toEqual(["pass", "pass"]);
    expect(report.targets[0]?.attempts).toBeGreaterThan(sizesIn(report, 0).small.records);
  });

  test("are shown in the terminal, in Markdown, and in a plot", () => {
    expect(benchTerminal(report, false)).toMatch(/response +its body +row +TOAST +indexes +record/);
    expect(benchMarkdown(report)).toContain("1,000 new records per day, kept for 7 days: 7,000 records");
    const plot = storagePlot(report);
    expect(plot).toMatch(/^<svg [^>]+>[\s\S]+<\/svg>\n$/);
    expect(plot).toContain("padded, small responses");
    expect(plot).not.toContain("NaN");
  });
});

test("if there are no figures, one line says why", async () => {
  const records = { sql: "select key, state from key_states()", on: "postgres" };
  const report = await benchOf([{ name: "a-function", records }], join(folder, "without"), 100);
  const [target] = report.targets;
  expect(target?.storage).toBeNull();
  expect(target?.storageNote).toContain("reads no table");
  expect(target?.cleanupNote).toMatch(/^the cleanup was not measured: /);
  expect(benchTerminal(report, false)).toContain("reads no table");
  expect(storagePlot(report)).toContain("storage was not measured");
});

test.each([
  ["no-records", null],
  ["over-http", { http: "GET /keys", columns: { key: "/key", state: "/state" } }],
])("without a query of `records`, the statements of a request show the table of its key: %s", async (name, records) => {
  const { targets } = await benchOf([{ name, records }], join(folder, name));
  expect(targets[0]?.storage?.tables).toEqual(["keys"]);
  expect(targets[0]?.storage?.sizes[0]?.row).toSatisfy((bytes: number) => bytes > 100 && bytes < 200);
});

test("refused requests have no costs and no records, and the report says so", async () => {
  const report = await benchOf([{ name: "limited", env: { LIMIT: 5 } }], join(folder, "limited"));
  const [target] = report.targets;
  for (const { costs } of target?.classes ?? []) expect(costs).toBeNull();
  expect(target?.costsNote).toContain("the costs of one first-use request were not measured");
  expect(target?.costsNote).toContain("one got 429");
  expect(target?.storageNote).toMatch(/storage was not measured: after \d+ of 600 requests .* one got 429/);
  // Requests that the service rejects under load are counted, but do not fail the bench.
  expect(report.result).not.toBe("fail");
  expect(target?.classes.find((one) => one.class === "first-use")?.shed).toBeGreaterThan(0);
});

describe("while expired records are cleaned up", () => {
  const EXPIRED = 3_000;
  const directory = (): string => join(folder, "cleanup");
  let report: BenchReport;
  beforeAll(async () => {
    const records = { sql: SELECT, on: "postgres", fill: FILL };
    const ways = [
      { name: "batches", env: { BATCH_ROWS: 200 }, records },
      { name: "unbounded", env: { BATCH_ROWS: 0 }, records },
    ];
    report = await benchOf(ways, directory(), EXPIRED);
  });

  test("requests are measured before and after the expiry, and all records are gone", () => {
    for (const { cleanup } of report.targets) {
      expect(cleanup).toMatchObject({ expired: EXPIRED, removed: EXPIRED, others: 0, isOverrun: false });
      expect(cleanup?.tookMs).not.toBeNull();
      // A busy machine sends fewer requests, so their exact number is not checked.
      expect(cleanup?.before.samples).toBeGreaterThan(0);
      expect(cleanup?.during.samples).toBeGreaterThan(0);
    }
    expect(report.targets.map(({ verdict }) => verdict)).toEqual(["pass", "pass"]);
  });

  test("each target cleans up in its own way", async () => {
    const removals = async (name: string): Promise<number[]> => {
      const log = await readFile(join(directory(), name, "logs", "replica-0.log"), "utf8");
      return [...log.matchAll(/removed (\d+)/g)].map(([, rows]) => Number(rows));
    };
    expect(Math.max(...(await removals("batches")))).toBe(200);
    expect(Math.max(...(await removals("unbounded")))).toBeGreaterThanOrEqual(EXPIRED);
  });

  test("the targets are compared side by side", () => {
    const terminal = benchTerminal(report, false);
    expect(terminal).toContain(
      "3,000 records expired at the same moment, with 60 first uses per second: all were removed after",
    );
    expect(terminal).toMatch(/batches, during cleanup .*\n *unbounded, before/);
    expect(benchMarkdown(report)).toContain("## Cleanup");
  });
});

test.each([
  ["insert into nowhere values ('${prefix}${count}${expiresAt}')", "found one that PostgreSQL refuses"],
  [
    FILL.replace("generate_series(1, ${count})", "generate_series(1, ${count} + 1)"),
    "expected ${count} records, here 10, found 11",
  ],
  [
    FILL.replace("'${prefix}'", "'x-' || '${prefix}'"),
    "to show all 10 new records with keys that begin with ${prefix}, found 0",
  ],
])("a `fill` statement that does not add its records is a usage error before the load: %s", async (fill, words) => {
  const parts = { name: "filled-wrongly", records: { sql: SELECT, on: "postgres", fill } };
  const benched = benchOf([parts], await mkdtemp(join(folder, "fill-")), 100);
  await expect(benched).rejects.toMatchObject({ code: "usage", message: expect.stringContaining(words) });
});
