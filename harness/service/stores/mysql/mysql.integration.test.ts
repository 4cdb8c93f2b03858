import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import { accepts } from "../../network/port.ts";
import { Reaper } from "../../process/reaper.ts";
import { startMysql } from "./mysql.ts";
import { readMysql } from "./query.ts";
import { MysqlSession } from "./session.ts";

const OPTIONS = { secrets: [], signal: new AbortController().signal };

let folder = "";
let reaper: Reaper;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-mysql-"));
  reaper = new Reaper();
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function rowsOf(url: string, sql: string): Promise<readonly object[]> {
  await using session = await MysqlSession.open(url);
  return (await session.query(sql)).rows;
}

test("a server of this machine is started with an empty database, and ends with the run", {
  tags: "mysql",
}, async () => {
  const own = new Reaper();
  const { url, ended } = await startMysql(own, folder, OPTIONS);
  expect(await rowsOf(url, "select database() as name")).toEqual([{ name: "idemproof" }]);
  expect(await rowsOf(url, "show tables")).toEqual([]);
  expect(new URL(url).password).not.toBe("");
  expect(await rowsOf(url.replace(/\/\/.*@/, "//root@"), "select 1 as one")).toEqual([{ one: 1 }]);
  await rowsOf(url, "create table names (name text)");
  await rowsOf(url, "insert into names values ('Łukasz 😀')");
  expect(await rowsOf(url, "select name from names")).toEqual([{ name: "Łukasz 😀" }]);
  expect(ended()).toBe(null);
  await own[Symbol.asyncDispose]();
  expect(await accepts(Number(new URL(url).port))).toBe(false);
});

test("on a server that runs already, each environment has a database of its own, and drops it", {
  tags: "mysql",
}, async () => {
  const { url } = await startMysql(reaper, folder, OPTIONS);
  process.env["IDEMPROOF_MYSQL_URL"] = url;
  const own = new Reaper();
  try {
    const given = await startMysql(own, folder, OPTIONS);
    const [found] = await rowsOf(given.url, "select database() as name");
    expect(found).toEqual({ name: expect.stringMatching(/^idemproof_[0-9a-f]{16}$/) });
  } finally {
    delete process.env["IDEMPROOF_MYSQL_URL"];
    await own[Symbol.asyncDispose]();
  }
  expect(await rowsOf(url, "show databases like 'idemproof%'")).toHaveLength(1);
});

test("ground truth in MySQL is read exactly, as of one moment, and cannot be changed", { tags: "mysql" }, async () => {
  const { url } = await startMysql(reaper, folder, OPTIONS);
  await rowsOf(url, "create table ledger (id bigint, amount decimal(30))");
  await rowsOf(url, "insert into ledger values (9007199254740993, 900719925474099312345)");
  const read = (...queries: readonly string[]) => readMysql(url, queries, OPTIONS.signal, 5_000);
  expect(await read("select * from ledger", "select id from ledger where id = 0")).toEqual([
    { columns: ["id", "amount"], rows: [{ id: "9007199254740993", amount: "900719925474099312345" }] },
    { columns: ["id"], rows: [] },
  ]);
  await expect(read("select 1", "delete from ledger")).rejects.toMatchObject({
    index: 1,
    message: expect.stringContaining("READ ONLY"),
  });
});

test("a target that names MySQL is skipped with a clear reason if none is installed", async () => {
  const place = await writeTargetFolder(join(folder, "absent"), {
    start: { command: misbehaving("none"), env: { PORT: "${port}", MYSQL: "${mysql}" } },
  });
  const { code, stderr } = await idemproof(
    ["run", place, "--quick", "--only", "missing-key", "--report-dir", join(place, "report")],
    { env: { PATH: "" } },
  );
  expect(stderr).toContain(
    "idemproof: skipped: the service needs MySQL, and none was found: give its URL in IDEMPROOF_MYSQL_URL, install a server (Debian: apt-get install mariadb-server), or pull the image mariadb:11 for a running Docker engine",
  );
  expect(code).toBe(3);
});
