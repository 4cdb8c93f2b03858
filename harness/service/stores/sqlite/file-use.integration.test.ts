import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { connect } from "node:net";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { SCRATCH_PREFIX, servePauses, socketOf } from "../../process/pause-socket.ts";
import { isGroupStopped } from "../../process/process-group.ts";
import { Reaper } from "../../process/reaper.ts";
import { readSqlite, writeSqlite } from "./query.ts";
import { WatchedFile } from "./watched-file.ts";

const { signal } = new AbortController();
const SLOW = "with recursive n(i) as (select 0 union all select i + 1 from n where i < 3e5) select max(i) from n";

/**
 * This service writes constantly, and exits at the first lock. The table `ballast` makes a copy slower than a write.
 */
const SERVICE = `
  const database = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("libsql"))}))("app.db", { timeout: 0 });
  database.exec("pragma synchronous = off; pragma journal_mode = " + process.argv[2]);
  database.exec("create table t (n); insert into t values (0); create table ballast as select zeroblob(2e7)");
  require("fs").writeFileSync("ready", "");
  setInterval(() => database.exec("update t set n = n + 1"), 1);`;

async function service(reaper: Reaper, journal: string) {
  const scratch = await reaper.makeDirectory(SCRATCH_PREFIX);
  await writeFile(join(scratch, "service.cjs"), SERVICE);
  const kept = await reaper.start({
    file: process.execPath,
    args: ["service.cjs", journal],
    directory: scratch,
    env: {},
    log: join(scratch, "log"),
    secrets: [],
    stopSignal: "SIGKILL",
  });
  await vi.waitFor(() => readFile(join(scratch, "ready")), 60_000);
  return { scratch, kept, path: join(scratch, "app.db") };
}

test.each(["delete", "wal"])("a busy service that never waits meets no lock of ours (journal: %s)", async (journal) => {
  await using reaper = new Reaper();
  const { scratch, kept, path } = await service(reaper, journal);
  using _ = await servePauses(scratch, () => [kept]);
  await using file = new WatchedFile(path, signal);
  await writeSqlite(path, [`create table one as ${SLOW}`], 60_000);
  await file.write([`create table watched.two as ${SLOW}`]);
  const [reading] = await readSqlite(path, [`select n, (${SLOW}) from t, one, two`], signal, 60_000);
  const count = async () => Number((await file.read([`select n, (${SLOW}) from watched.t`]))[0]?.[0]?.[0]);
  await expect.poll(count, { timeout: 30_000 }).toBeGreaterThan(Number(reading?.rows[0]?.["n"]));
  expect(kept.exit).toBeNull();
});

test.runIf(process.platform === "linux")("a replica that a fault pauses meanwhile stays paused", async () => {
  await using reaper = new Reaper();
  const { scratch, kept } = await service(reaper, "wal");
  let running = [kept];
  using _ = await servePauses(scratch, () => running);
  const first = connect(socketOf(scratch));
  await once(first, "data");
  running = [];
  first.destroy();
  const second = connect(socketOf(scratch));
  await once(second, "data");
  second.destroy();
  expect(isGroupStopped(kept.pid)).toBe(true);
});
