import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { promisify } from "node:util";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import { PROJECT } from "../../../dev/testing/command.ts";
import { DATABASE_AUTHORITY, withDatabaseTls } from "../../databases/database-tls.ts";
import { Reaper } from "../../process/reaper.ts";
import { likelyFix } from "../../start/likely-fix.ts";
import { proxiedRoute } from "../../statements/store-proxies.ts";
import { startPostgres } from "./postgres.ts";
import type { PostgresServer } from "./postgres-server.ts";
import { postgres } from "./store.ts";

const reaper = new Reaper();
let folder = "";
let server: PostgresServer;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-tls-"));
  server = await startPostgres(reaper, folder);
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

const routed = () => proxiedRoute([{ name: "postgres", store: postgres, url: server.url, tls: server.tls }], {});

async function demanding(url = ""): Promise<pg.Client & AsyncDisposable> {
  const client = new pg.Client({ connectionString: url, ssl: { rejectUnauthorized: false } });
  await client.connect();
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
}

test("the server itself accepts TLS, for commands that do not use the store proxy", async () => {
  await using client = await demanding(server.url);
  const { rows } = await client.query("select ssl from pg_stat_ssl where pid = pg_backend_pid()");
  expect(rows).toEqual([{ ssl: true }]);
});

test("the store proxy holds and refuses a statement of a client that demands TLS", async () => {
  const route = await routed();
  await using proxy = route.proxy;
  await using client = await demanding(route.names["postgres"]);
  await client.query("create table orders (id int)");
  proxy?.close();
  const failed = client.query("insert into orders values (1)").catch((error: Error) => error.message);
  await expect.poll(() => proxy?.held.map(({ statement }) => statement.writes)).toEqual([["orders"]]);
  await proxy?.held[0]?.session.refuse();
  proxy?.reopen();
  expect(await failed).toContain("No space left");
  expect((await client.query("select from orders")).rowCount).toBe(0);
});

test("a client that verifies the certificate gets the authority if its URL says so, and advice otherwise", async () => {
  const route = await routed();
  await using _ = route.proxy;
  const url = `${route.names["postgres"]}?sslmode=verify-full`;
  const script = `const client = new (require("pg").Client)("${url}"); client.connect().then(() => client.end())`;
  const connect = (own: Readonly<Record<string, string>>) => {
    const env = withDatabaseTls(own, "", { [DATABASE_AUTHORITY]: server.tls?.authorityFile ?? "" });
    return promisify(execFile)(process.execPath, ["-e", script], { cwd: PROJECT, env });
  };
  const other = join(folder, "company.pem");
  await writeFile(other, rootCertificates[0] ?? "");
  await connect({ DATABASE_URL: url, NODE_EXTRA_CA_CERTS: other });
  expect(await connect({}).catch(({ stderr }) => likelyFix(stderr)?.text)).toContain("PGSSLMODE: verify-full");
});
