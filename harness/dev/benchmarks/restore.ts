/** Measures the time to take and restore a PostgreSQL checkpoint: `node dist/harness/dev/benchmarks/restore.js`. */
import assert from "node:assert/strict";
import { Reaper } from "../../service/process/reaper.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { openRestorable } from "../../service/stores/postgres/restorable.ts";
import { PostgresSession } from "../../service/stores/postgres/session.ts";

const TABLES = 200;
const ROUNDS = 51;
/** The statements of a simulated request. They change one large table and two small ones. */
const REQUEST =
  "update t0 set amount = 0 where id = 7; insert into t1 (amount) values (1); delete from t2 where id = 3";

const { signal } = new AbortController();
await using reaper = new Reaper();
const { url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-restore-"), { secrets: [], signal });
await using service = await PostgresSession.open(url);
for (let n = 0; n < TABLES; n += 1)
  await service.query(`
    create table t${n} (id serial primary key, amount int, note text default 'a note', at timestamptz default now());
    insert into t${n} (amount) select generate_series(1, ${n === 0 ? 2_000 : 20})`);
const opened = await openRestorable(url, signal);
if (typeof opened === "string") throw new Error(opened);
await using store = opened;
const checkpoint = await store.read();

const times = new Map<string, number[]>();
async function timed(name: string, work: () => Promise<unknown>): Promise<void> {
  const began = performance.now();
  await work();
  times.set(name, [...(times.get(name) ?? []), performance.now() - began]);
}

for (let round = 0; round < ROUNDS; round += 1) {
  await timed("read, unchanged", () => store.read());
  await service.query(REQUEST);
  await timed("read after a request", () => store.read());
  await timed("write and read", () => store.write(checkpoint).then(() => store.read()));
}
assert.deepEqual(await store.read(), checkpoint);
for (const [name, all] of times)
  process.stdout.write(
    `${name}: median ${all.sort((a, b) => a - b)[ROUNDS >> 1]?.toFixed(1)} ms, least ${all[0]?.toFixed(1)} ms\n`,
  );
