import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Reaper } from "../process/reaper.ts";
import { StatementWatch } from "../store-proxy/statement-watch.ts";
import { StoreProxy } from "../store-proxy/store-proxy.ts";
import { PostgresDialect } from "../stores/postgres/dialect.ts";
import { startPostgres } from "../stores/postgres/postgres.ts";
import { HeardSteps } from "./heard.ts";
import { StatementListener } from "./statement-listener.ts";

const reaper = new Reaper();
let folder = "";
let url = "";

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-trace-"));
  ({ url } = await startPostgres(reaper, folder));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

test.each([
  ["open", []],
  ["holding statements for a fault", ["1 commit"]],
])("statements are heard with their results and transactions while the proxy is %s", async (_, automatic) => {
  await using proxy = new StoreProxy();
  const proxied = new URL(url);
  const upstream = { host: proxied.hostname, port: Number(proxied.port) };
  proxied.port = String(await proxy.addListener({ name: "postgres", dialect: PostgresDialect, upstream }));
  const client = new pg.Client({ connectionString: proxied.href }).on("error", () => undefined);
  await client.connect();
  await client.query("create temporary table keys (key text primary key)");
  const hooks = { ownerOf: () => null, likelyOwnerOf: () => null, decide: () => null };
  if (automatic.length > 0) new StatementWatch([proxy], hooks).begin();
  const heard = new HeardSteps();
  new StatementListener(heard, () => 0, String).listen(proxy, { replica: 0 });
  await client.query("insert into keys values ($1)", ["private"]);
  await client.query("begin");
  await client.query("insert into keys values ('private')").catch(() => undefined);
  await client.query("rollback");
  await client.query("begin");
  await client.query("select key from keys");
  await client.end();
  await vi.waitFor(() => expect(heard.all.at(-1)?.step.type).toBe("disconnect"), 30_000);
  const steps = heard.all.map(({ step }) => step);
  const words = steps.map((step) =>
    step.type === "statement"
      ? `${step.transaction} ${step.kind}${/^(read|write)$/.test(step.kind) ? ` ${step.result.split(":")[0]}` : ""}`
      : step.type,
  );
  const later = ["2 begin", "2 write error 23505", "2 rollback", "3 begin", "3 read SELECT 1", "disconnect"];
  expect(words).toEqual(["1 write INSERT 0 1", ...automatic, ...later]);
  expect(JSON.stringify(steps)).not.toContain("private");
});
