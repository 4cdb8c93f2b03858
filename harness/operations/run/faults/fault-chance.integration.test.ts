import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { serving, stageAt } from "../../../dev/testing/stage.ts";
import { readHistory } from "../../../history/read-history.ts";
import type { Scenario, Step } from "../../../model/run/scenario.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { StatementFailpoints } from "../../../service/statements/statement-failpoints.ts";
import { momentsOfFirstUse } from "../../../service/store-proxy/moments.ts";
import { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";
import { PostgresDialect } from "../../../service/stores/postgres/dialect.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { play } from "../scenario-runner.ts";

const SCENARIO: Scenario = { id: "tested", title: "", requirement: "", exercises: [], plan: () => ({ skip: "" }) };
const SAMPLE = { key: "00000000-0000-4000-8000-000000000001", reference: "sample", endpoint: "create" };

function faultAt(phase: string): readonly Step[] {
  const attempts = [{ operation: phase, endpoint: "create", caller: "alice" }];
  const fault = { fault: "delay", ms: 1, at: { operation: phase, phase, pass: 1 } } as const;
  return [{ do: "during", fault, steps: [{ do: "send", attempts }] }];
}

test("if requests send other statements than the first did, a repeat finds the phase, or that there is none", async () => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-fault-chance-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await using reaper = new Reaper();
  await using proxy = new StoreProxy();
  const url = new URL((await startPostgres(reaper, folder)).url);
  const upstream = { host: url.hostname, port: Number(url.port) };
  url.port = String(await proxy.addListener({ name: "postgres", dialect: PostgresDialect, upstream }));
  const pool = new pg.Pool({ connectionString: url.href }).on("error", () => undefined);
  await using _ = { [Symbol.asyncDispose]: () => pool.end() };
  await pool.query("create table keys (key text); create table ledger (key text); create table batch (key text)");
  const statements = new StatementFailpoints([proxy]);
  statements.expect(SAMPLE);
  const seen = await statements.statementsOf(SAMPLE, async () => {
    for (const table of ["keys", "ledger"]) await pool.query(`insert into ${table} values ($1)`, [SAMPLE.key]);
  });
  statements.learn("create", momentsOfFirstUse(seen, ["ledger"]));
  await using target = await serving(async (key, respond) => {
    await pool.query("insert into batch values ($1)", [key]);
    respond({});
  });
  const path = join(folder, "history.ndjson");
  {
    await using plain = await stageAt(target.url, null, path);
    const stage = { ...plain, running: { ...plain.running, statements } };
    const again = await play(stage, SCENARIO, [{ do: "together", lanes: ["committed", "before-effect"].map(faultAt) }]);
    await again(stage, { remedy: "run-again", reason: "it missed", operations: [] });
  }
  const [history] = (await readHistory(path)).scenarios;
  expect(history?.faults).toMatchObject([
    { operation: "tested/committed~2", struck: "after the commit of `insert into batch`" },
  ]);
  expect(history?.missedFaults).toEqual([]);
  expect(history?.absentFaults).toEqual([expect.stringMatching(/before-effect~2: .* have no such phase$/)]);
});
