import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/files-server.js");

async function runAt(path: string, env: object) {
  const request = { method: "POST", path, body: { reference: "${operation}", amount: 1999 } };
  const file = {
    name: "files",
    start: {
      command: `exec ${process.execPath} ${SERVER}`,
      env: { PORT: "${port}", ...env },
      replicas: 1,
      ready: "GET /",
    },
    operations: { order: { request, success: [201] } },
    contract: { extends: "neutral", fingerprint: "none" },
    tables: { undecided: "inconclusive" },
  };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(file) });
  const args = ["run", "target.yaml", "--quick", "--seed", "1", "--only", "retry-after-answer", "--no-minimise"];
  const { stdout } = await idemproof([...args, "--json", "--report-dir", "out"], { directory });
  return { directory, report: JSON.parse(stdout) as Report };
}

test("a service whose only store is its own folder passes without a question about its log", async () => {
  const { report, directory } = await runAt("/orders", {});
  expect([report.verdict, report.weakEvidence, report.watched?.omitted]).toEqual(["pass", undefined, []]);
  expect(Object.fromEntries(report.watched?.footprints?.map(({ name, role }) => [name, role]) ?? [])).toEqual({
    "file:data/orders/*.json": "effect",
    "file:data/ledger.ndjson": "effect",
    "file:data/app.log": "log",
  });
  expect(await readFile(join(directory, "out", "history.ndjson"), "utf8")).not.toContain("POST /orders 201");
});

test("a second file for a retry fails the run, although the response is replayed", async () => {
  const { report } = await runAt("/again", { DATA: "${scratch}" });
  const violations = report.invariants.flatMap((invariant) => invariant.violations);
  expect([report.verdict, violations[0]?.actual]).toEqual(["fail", expect.stringMatching(/effects in file:/)]);
});

test("a server in a variable is named once as the reason why no effect was seen, without the address", async () => {
  const { report } = await runAt("/memory", { MONGO_URL: "mongodb://127.0.0.1:1/shop" });
  expect(report.verdict).toBe("inconclusive");
  expect(report.watched?.omitted).toEqual([
    "order changed no watched data, and writes to MongoDB (MONGO_URL) are not watched: read the effects there with `effects: { command: … }`",
  ]);
});

test("the files of the MongoDB beside a service are not the service's own", async () => {
  const { report } = await runAt("/orders", { MONGO_URL: "mongodb://127.0.0.1:1/shop", DATA: "${scratch}/mongodb" });
  expect([report.verdict, report.watched?.footprints ?? []]).toEqual(["inconclusive", []]);
  expect(JSON.stringify(report)).toContain(
    "the run watched no effect, and writes to MongoDB (MONGO_URL) are not watched",
  );
});

test("without another store, the service's own memory is named", async () => {
  const { report } = await runAt("/memory", {});
  expect(report.watched?.omitted).toEqual([
    expect.stringContaining("no table shows an effect of order"),
    expect.stringMatching(/order succeeded and changed no watched data: .* keeps that in its own memory/),
  ]);
});
