import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unreadWriteReasons } from "../../../model/run/watch-gaps.ts";
import { differencesOf } from "../../../operations/probes/tables/differences.ts";
import { Reaper } from "../../process/reaper.ts";
import type { RunningServer } from "../../server.ts";
import type { ChangeLog, Commit } from "../changes/change-log.ts";
import { livesIn } from "../changes/row-lives.ts";
import { openChangeLog } from "./change-log.ts";
import { RedisConnection } from "./connection.ts";
import { ask } from "./faults.ts";
import { startRedis } from "./redis.ts";
import { rollBackLater } from "./roll-back.ts";

const { signal } = new AbortController();
const reaper = new Reaper();
let folder = "";
let server: RunningServer;

async function send(...lines: readonly (string | readonly string[])[]): Promise<unknown[]> {
  using connection = await RedisConnection.open(server.url);
  const asked = lines.map((line) => connection.ask(...(typeof line === "string" ? line.split(" ") : line)));
  return await Promise.all(asked.map((one) => one.catch(() => "refused")));
}

/** Sends the commands in one packet, so that Redis executes all of them before the change log can read a key. */
async function sendAtOnce(...lines: readonly string[]): Promise<void> {
  await ask(server.url, lines);
}

async function watched(...before: readonly string[]): Promise<ChangeLog> {
  await send("FLUSHALL", ...before);
  const log = await openChangeLog(server.url, { signal, isOwnDatabase: true, isOwnServer: true });
  if (typeof log === "string") throw new Error(log);
  return log;
}

async function commitsOf(log: ChangeLog): Promise<Commit[]> {
  const all: Commit[] = [];
  for await (const batch of log.read()) all.push(...batch);
  return all;
}

/** For each commit, what each change did. */
async function told(log: ChangeLog): Promise<string[][]> {
  return (await commitsOf(log)).map(({ changes, atMs }) =>
    changes.map((change) => {
      const steps = change.kind === "update" ? differencesOf(change, atMs) : [];
      return [change.kind, change.table.name, ...steps.map(({ column, step }) => `${column} ${step}`)].join(" ");
    }),
  );
}

describe("the log of Redis", { tags: "redis" }, () => {
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "idemproof-redis-"));
    server = await startRedis(reaper, folder, { secrets: [], signal });
  });
  afterAll(async () => {
    await reaper[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });

  test("has a script or a transaction as one commit, with the steps from the values before it began", async () => {
    await using log = await watched("SET balance:1 500", "HSET wallet:1 credit 10");
    const script =
      "redis.call('decrby', 'balance:1', 30) redis.call('xadd', 'ledger', 'maxlen', '~', 9, '*', 'sum', 30)";
    await send(["EVAL", script, "0"], "MULTI", "HSET wallet:1 credit 15", "SADD paid 7", "EXEC", "SET balance:1 400");
    expect(await told(log)).toEqual([
      ["update redis:balance:* value -30", "insert redis:ledger"],
      ["update redis:wallet:* credit 5", "insert redis:paid"],
      ["update redis:balance:* value -70"],
    ]);
  });

  test("logs in as the user of its URL, and names a refused login", async () => {
    await send("FLUSHALL", "ACL SETUSER watcher on >p@ss ~* +@all");
    const open = (password: string) =>
      openChangeLog(server.url.replace(/\/\/(.*@)?/, `//watcher:${password}@`), {
        signal,
        isOwnDatabase: true,
        isOwnServer: true,
      });
    expect(await open("wrong")).toContain("WRONGPASS");
    await using log = (await open("p%40ss")) as ChangeLog;
    await send("SET balance:1 500");
    expect(await told(log)).toEqual([["insert redis:balance:*"]]);
  });

  test("has no write that changed nothing, and no cut of a list to its size", async () => {
    await using log = await watched("SET lock:1 a", "SADD paid 7", "RPUSH recent a b c", "ZADD due 1 a");
    await send("SET lock:1 b NX", "SADD paid 7", "INCR lock:1", "DEL other", "LTRIM recent 0 0", "ZADD due NX 2 a");
    expect(await told(log)).toEqual([]);
    expect(log.tables().flatMap(({ name, isSequence }) => (isSequence ? name : []))).toEqual(["redis:recent"]);
  });

  test("bounds the time of a commit, and says which tables expire", async () => {
    await using log = await watched();
    const beforeMs = Date.now();
    const position = await log.position();
    await send("INCR hits:1", "EXPIRE hits:1 60", "INCR balance:1");
    const commits = await commitsOf(log);
    expect(commits.map((one) => one.position > position && one.fromMs >= beforeMs)).toEqual([true, true, true]);
    expect(Date.parse(commits[1]?.changes[0]?.after?.["expires_at"] ?? "")).toBeGreaterThanOrEqual(beforeMs + 60_000);
    expect(log.tables().map(({ name, isTemporary }) => [name, isTemporary])).toEqual([
      ["redis:hits:*", true],
      ["redis:balance:*", undefined],
    ]);
  });

  test("has one row for a job of a queue", async () => {
    await using log = await watched();
    await send("INCR bull:mail:id", "HSET bull:mail:welcome name x", "LPUSH bull:mail:wait welcome");
    await send("HINCRBY bull:mail:welcome atm 1", "DEL bull:mail:welcome", "LPUSH celery x", "RPOP celery");
    await send("HSET unacked 1 x", "SET celery-task-meta-1 x");
    expect(await told(log)).toEqual([
      ["insert redis:bull:mail:*", "delete redis:bull:mail:*"],
      ["insert redis:celery", "delete redis:celery"],
    ]);
  });

  test("has a job that a waiting worker takes before any client can read it", async () => {
    await using log = await watched();
    const worker = send("BRPOP celery 5");
    await expect.poll(async () => String(await send("INFO clients"))).toContain("blocked_clients:1");
    expect((await send("LPUSH celery x", "EXISTS celery"))[1]).toBe(0);
    await worker;
    expect(await told(log)).toEqual([["insert redis:celery", "delete redis:celery"]]);
  });

  test("compares the values of the keys that any other command writes", async () => {
    await using log = await watched("SET balance:1 500", "SADD paid 7 8", "HSET order:1 sum 5", "SETBIT seats 0 1");
    await send("SETRANGE balance:1 0 4", "SUNIONSTORE all paid", "SETBIT seats 1 1", "SELECT 2", "PFADD visitors 1");
    await send("MULTI", "INCR count:1", "COPY order:1 voucher:1", "HINCRBY voucher:1 sum 1", "EXEC");
    expect(await told(log)).toEqual([
      ["update redis:balance:* value -100"],
      ["insert redis:all", "insert redis:all"],
      [expect.stringContaining("update redis:seats")],
      ["insert redis:visitors"],
      ["insert redis:count:*", "insert redis:voucher:*"],
    ]);
    expect(log.omitted).toEqual([]);
  });

  test("counts the changes of a value that is no number", async () => {
    await using log = await watched();
    await send("BITFIELD credit INCRBY i32 0 200");
    await commitsOf(log);
    await sendAtOnce("BITFIELD credit INCRBY i32 0 1", "BITFIELD credit INCRBY i32 0 1");
    expect(await told(log)).toEqual([[expect.stringContaining("changes 2")]]);
  });

  test("merges the writes that come before a key is read, and counts none twice", async () => {
    await using log = await watched("SET balance:1 500");
    await sendAtOnce("SETRANGE balance:1 0 4", "INCRBY balance:1 5", "SETRANGE balance:1 0 3");
    expect(await commitsOf(log)).toMatchObject([
      { isMerged: true, changes: [{ before: { value: "500" }, after: { value: "305" } }] },
    ]);
  });

  test.each([
    ["is gone before it is read", ["SETRANGE voucher:1 0 a", "DEL voucher:1"]],
    ["goes to another database", ["SET voucher:1 a", "MOVE voucher:1 3"]],
    ["is too large", [`SADD all ${[...Array(10_001).keys()].join(" ")}`, "SUNIONSTORE voucher:1 all"]],
  ])("names a key that %s", async (_, commands) => {
    await using log = await watched();
    await sendAtOnce(...commands);
    await commitsOf(log);
    expect(log.lost).toEqual(["redis:voucher:*"]);
    expect(unreadWriteReasons(log, [])).toEqual([expect.stringContaining('"redis:voucher:*" to tables.ignore')]);
  });

  test("does not take what a failover restores for a write of the service", async () => {
    await using log = await watched("SET lock:1 a", "SET balance:1 500");
    const failOver = await rollBackLater(server.url);
    await send("DEL lock:1", "SET balance:1 300");
    await commitsOf(log);
    await failOver();
    expect(await commitsOf(log)).toEqual([]);
    await send("INCRBY balance:1 5");
    expect(await commitsOf(log)).toMatchObject([{ changes: [{ before: { value: "500" }, after: { value: "505" } }] }]);
  });

  test("ends with the rows that Redis holds, after any commands", async () => {
    const word = fc.constantFrom("1", "2", "3");
    const forms = [
      ...[
        "SET n:$ $",
        "INCRBY n:$ $",
        "DECR n:$",
        "INCRBYFLOAT n:$ 0.5",
        "GETDEL n:$",
        "RENAME n:$ n:$",
        "MSET n:$ $ n:$ $",
      ],
      ...[
        "LPUSH l:$ $ $",
        "RPUSH l:$ $",
        "LPOP l:$",
        "RPOP l:$ $",
        "LREM l:$ -1 $",
        "LMOVE l:$ l:$ LEFT RIGHT",
        "LSET l:$ 0 $",
      ],
      ...[
        "SADD s:$ $ $",
        "SREM s:$ $",
        "SMOVE s:$ s:$ $",
        "SPOP s:$",
        "ZADD s:z $ $",
        "ZINCRBY s:z $ $",
        "ZPOPMIN s:z",
      ],
      ...["HSET h:$ $ $", "HINCRBY h:$ $ $", "HDEL h:$ $", "DEL l:$ s:$ h:$"],
      ...["COPY h:$ c:$ REPLACE", "SORT l:$ STORE c:$", "SUNIONSTORE c:$ s:$ s:$", "SETRANGE c:$ 0 $", "RPUSH c:$ $"],
    ];
    const command = fc
      .tuple(fc.constantFrom(...forms), fc.array(word, { minLength: 4, maxLength: 4 }))
      .map(([form, words]) => form.replaceAll("$", () => words.pop() ?? ""));
    const held = `local out = {} for _, key in ipairs(redis.call('keys', '*')) do
      local read = ({ string = { 'mget', key }, list = { 'lrange', key, 0, -1 }, set = { 'smembers', key },
        zset = { 'zrange', key, 0, -1 }, hash = { 'hvals', key } })[redis.call('type', key).ok]
      for _, value in ipairs(redis.call(unpack(read))) do out[#out + 1] = key .. '=' .. value end end return out`;
    await using log = await watched();
    const commits: Commit[] = [];
    await fc.assert(
      fc.asyncProperty(fc.array(command, { minLength: 20 }), async (commands) => {
        const reply = (await send(...commands, ["EVAL", held, "0"])).at(-1) as Buffer[];
        commits.push(...(await commitsOf(log)));
        const rows = [...new Set(livesIn(commits).values())].flatMap(({ last }) => (last === null ? [] : [last]));
        const logged = rows.map(({ key, value }) => `${key?.split(" ")[0]}=${value}`);
        expect(logged.sort()).toEqual(reply.map(String).toSorted());
      }),
      { seed: 59, numRuns: 40, endOnFailure: true },
    );
  });

  test("goes on after a restart, and does not take the lost keys for changes", async () => {
    await using log = await watched("SET balance:1 500");
    await send("INCRBY balance:1 5");
    const before = await log.position();
    expect(await told(log)).toEqual([["update redis:balance:* value 5"]]);
    await server.store?.restart();
    expect(await log.position()).toBeGreaterThan(before);
    await send("INCRBY balance:1 7");
    expect(await told(log)).toEqual([["insert redis:balance:*"]]);
  });

  test("says why it cannot follow a server", async () => {
    await send("ACL SETUSER reader on >word ~* +@all -psync");
    const url = server.url.replace("//", "//reader:word@");
    const log = await openChangeLog(url, { signal, isOwnDatabase: false, isOwnServer: false });
    expect(log).toMatch(/^writes to Redis are not watched, because it cannot be followed as a replica: NOPERM/);
  });
});
