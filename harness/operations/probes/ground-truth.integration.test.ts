import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTcpServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { GroundTruthSource, TargetFile } from "../../model/target/target.ts";
import { freePort } from "../../service/network/port.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { sqlAt } from "../../service/stores/list.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { PostgresSession } from "../../service/stores/postgres/session.ts";
import { GroundTruthProbe } from "./ground-truth.ts";

let folder = "";
let url = "";
let reaper: Reaper;
const servers: Server[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-books-"));
  reaper = new Reaper();
  ({ url } = await startPostgres(reaper, folder));
  await query(`
    create table ledger (id bigint generated always as identity, reference text, amount numeric, at timestamptz, raw bytea, extra jsonb);
    insert into ledger (reference, amount, at, raw, extra) values
      ('ours-1', 19.90, '2026-12-01T00:00:00Z', '\\xdead', '{"a":[1]}'),
      ('ours-2', null, 'infinity', null, null), ('theirs-1', 5, null, null, null), (null, 7, null, null, null);
    create table keys (key text, state text);
    insert into keys values ('our-key', 'completed'), ('their-key', 'completed');
    create table late (reference text);
    insert into late values ('ours-early');
    create table moving (n bigint);
    insert into moving values (0)`);
});
afterAll(async () => {
  for (const server of servers) server.close();
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function query(sql: string): Promise<void> {
  await using session = await PostgresSession.open(url);
  await session.query(sql);
}

function probe(
  file: Partial<Pick<TargetFile, "effects" | "records" | "totals">>,
  { urls = [], signal = new AbortController().signal }: { urls?: readonly URL[]; signal?: AbortSignal } = {},
): GroundTruthProbe {
  return new GroundTruthProbe({
    file: file as Pick<TargetFile, "effects" | "records">,
    urls,
    databases: { postgres: url },
    sqlAt,
    secrets: ["alice-token"],
    signal,
    isOurs: (reference) => reference.startsWith("ours-"),
    isOurKey: (key) => key === "our-key",
  });
}

function sql(text: string, on = "postgres"): GroundTruthSource {
  return { sql: text, on };
}

async function listen(handler: RequestListener): Promise<URL> {
  const server = createServer(handler);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  return new URL(`http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`);
}

/** Starts a server that accepts connections and sends nothing. */
async function silence(): Promise<number> {
  const server = createTcpServer((socket) => socket.on("error", () => undefined));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

const LEDGER: GroundTruthSource = {
  http: "GET /ledger",
  rows: "/rows",
  columns: { operation: "/ref", amount: "/amount/value" },
};

describe.concurrent("ground truth in SQL", () => {
  test("only the rows of this run are kept, with values of every type as text", async () => {
    const effects = sql("select reference as operation, amount, at, raw, extra from ledger order by id; -- all of it");
    expect(await probe({ effects }).read()).toEqual({
      effects: [
        {
          operation: "ours-1",
          columns: { amount: "19.90", at: "2026-12-01T00:00:00.000Z", raw: "\\xdead", extra: '{"a":[1]}' },
        },
        { operation: "ours-2", columns: { amount: "", at: "Infinity", raw: "", extra: "" } },
      ],
      records: null,
      quiet: false,
      failure: null,
    });
  });

  test("key records are read beside effects, and only those of this run are kept", async () => {
    const groundTruth = await probe({
      effects: sql("select reference as operation from ledger"),
      records: { ...sql("select * from keys"), completed: [] },
    } as never).read();
    expect(groundTruth.records).toEqual([{ key: "our-key", state: "completed" }]);
    expect(groundTruth.effects).toHaveLength(2);
  });

  test("a record that never expires is marked, and a key of which only a part is stored is found", async () => {
    const records = (query: string) => probe({ records: { ...sql(query), completed: [] } } as never);
    const expiring = "select 'our-key' as key, 'claimed' as state, expires";
    expect((await records(`${expiring} from (values (null::timestamptz)) one (expires)`).read()).records).toEqual([
      { key: "our-key", state: "claimed", isEndless: true },
    ]);
    expect((await records(`${expiring} from (values (now())) one (expires)`).read()).records).toEqual([
      { key: "our-key", state: "claimed" },
    ]);
    const cut = records("select 'a-long-key' as key, 'completed' as state");
    expect(await cut.storedPartOf("a-long-key-of-ours")).toBe("a-long-key");
    expect(await cut.storedPartOf("another-key")).toBeNull();
  });

  test("totals are read in several columns, as text and with nulls", async () => {
    const totals = sql("select reference as operation, sum(amount) as amount, count(*) as n from ledger group by 1");
    const groundTruth = await probe({ totals }).read();
    expect(groundTruth.effects).toBeNull();
    expect([...(groundTruth.totals ?? [])].sort((one, other) => (one.operation < other.operation ? -1 : 1))).toEqual([
      { operation: "ours-1", columns: { amount: "19.90", n: "1" } },
      { operation: "ours-2", columns: { amount: "", n: "1" } },
    ]);
  });

  test("a secret in a column is not kept", async () => {
    const { effects } = await probe({ effects: sql("select 'ours-1' as operation, 'by alice-token' as who") }).read();
    expect(effects).toEqual([{ operation: "ours-1", columns: { who: "by [redacted]" } }]);
  });

  test("ground truth that does not change is quiet, in any order of its rows", async () => {
    const effects = sql("select 'ours-' || n as operation from generate_series(1, 50) n order by random()");
    expect(await probe({ effects }).readWhenQuiet(5_000)).toMatchObject({ quiet: true, failure: null });
  });

  test("the last reading waits for acknowledged effects, and not for others", async () => {
    const groundTruth = probe({ effects: sql("select reference as operation from late") });
    expect((await groundTruth.readAtTheEnd(5_000)).effects).toHaveLength(1);
    groundTruth.expect("ours-late");
    setTimeout(() => void query("insert into late values ('ours-late')"), 700);
    expect(await groundTruth.readAtTheEnd(60_000)).toMatchObject({
      effects: [{ operation: "ours-early" }, { operation: "ours-late" }],
      quiet: true,
    });
  });

  test("when effects come late, the last reading also waits for one that the service did not acknowledge", async () => {
    /** Returns how many effects the final reading finds, if a second effect appears only after two equal readings. */
    const foundIf = async (isLate: boolean) => {
      let readings = 0;
      const base = await listen((_, response) => {
        const rows = Array.from({ length: ++readings > 2 ? 2 : 1 }, () => ({ ref: "ours-1" }));
        response.end(JSON.stringify({ rows }));
      });
      const groundTruth = probe({ effects: LEDGER }, { urls: [base] });
      if (isLate) groundTruth.expectLate();
      return (await groundTruth.readAtTheEnd(5_000)).effects?.length;
    };
    expect(await Promise.all([foundIf(false), foundIf(true)])).toEqual([1, 2]);
  });

  test("ground truth that has lost an effect is incomplete", async () => {
    const groundTruth = probe({ effects: sql("select reference as operation from ledger") });
    groundTruth.remember("ours-1");
    expect((await groundTruth.readAtTheEnd(5_000)).failure).toBeNull();
    groundTruth.remember("ours-0");
    expect(await groundTruth.readAtTheEnd(5_000)).toMatchObject({
      effects: null,
      failure: expect.stringContaining("such as one page"),
    });
  });

  test("ground truth that always changes is not quiet, and the wait for it ends", async () => {
    const effects = sql("select 'ours-1' as operation, clock_timestamp() as at");
    expect(await probe({ effects }).readWhenQuiet(1_500)).toMatchObject({ quiet: false, failure: null });
  });

  test.each([
    [
      "a missing column",
      "select reference from ledger",
      "effects: found the columns reference, expected operation among them",
    ],
    [
      "a missing column of no rows",
      "select id from ledger where false",
      "effects: found the columns id, expected operation among them",
    ],
    ["a missing table", "select * from nowhere", 'effects: relation "nowhere" does not exist'],
    ["a syntax error", "selekt 1", 'effects: syntax error at or near "selekt"'],
    [
      "a statement that writes",
      "with gone as (delete from moving returning n) select n as operation from gone",
      "effects: DECLARE CURSOR must not contain data-modifying statements in WITH",
    ],
    [
      "two statements",
      "select 1 as operation; select 2",
      "effects: cannot insert multiple commands into a prepared statement",
    ],
    ["no query", "truncate moving", 'effects: syntax error at or near "truncate"'],
    [
      "too many rows",
      "select n as operation from generate_series(1, 1000000) n",
      "effects: found more than 200000 rows",
    ],
    [
      "too much text",
      "select repeat('x', 1000000) as operation from generate_series(1, 1000) n",
      "effects: found more than 200000 rows or 67108864 characters",
    ],
  ])("%s is an error in words", async (_, text, words) => {
    const { effects, failure } = await probe({ effects: sql(text) }).read();
    expect(effects).toBeNull();
    expect(failure).toContain(words);
  });

  // Runs alone: while the tests above parse their large results, the client's timeout can fire before the server's.
  test("a query that takes too long is ended", { concurrent: false }, async () => {
    const { failure } = await probe({ effects: sql("select pg_sleep(60)::text as operation") }).read(700);
    expect(failure).toContain("effects: canceling statement due to statement timeout");
  });

  test("a database that cannot be reached is named without its password", async () => {
    const on = `postgres://user:alice-token@127.0.0.1:${await freePort()}/db`;
    const { failure } = await probe({ effects: sql("select 1", on) }).read();
    expect(failure).toMatch(
      /^effects: could not connect to PostgreSQL at 127\.0\.0\.1:\d+ \(connect ECONNREFUSED \S+\)$/,
    );
  });

  test("the wait for a database that does not respond ends", async () => {
    const { failure } = await probe({ effects: sql("select 1", `postgres://u@127.0.0.1:${await silence()}/db`) }).read(
      600,
    );
    expect(failure).toMatch(/^effects: could not connect to PostgreSQL at 127\.0\.0\.1:\d+ \(timeout expired\)$/);
  });

  test("the wait for ground truth that cannot be read ends early", async () => {
    const groundTruth = await probe({ effects: sql("select * from nowhere") }).readWhenQuiet(600_000);
    expect(groundTruth).toMatchObject({ quiet: false, effects: null, failure: expect.stringContaining("nowhere") });
  });

  test.each(["a query that runs", "a database that does not answer"])(
    "a run that must stop does not wait for %s",
    async (what) => {
      const stop = new AbortController();
      const on = what === "a query that runs" ? "postgres" : `postgres://u@127.0.0.1:${await silence()}/db`;
      const reading = probe(
        { effects: sql("select pg_sleep(600)::text as operation", on) },
        { signal: stop.signal },
      ).read(600_000);
      setTimeout(() => stop.abort(), 300);
      await expect(reading).rejects.toThrow("abort");
    },
  );
});

describe.concurrent("ground truth over HTTP", () => {
  test("rows and columns are found by their pointers, and only those of this run are kept", async () => {
    const rows = [
      { ref: "ours-1", amount: { value: 5 } },
      { ref: "theirs" },
      { ref: null },
      {},
      "no row",
      { ref: "ours-2" },
    ];
    const base = await listen((request, response) => response.end(JSON.stringify({ rows, path: request.url })));
    expect((await probe({ effects: LEDGER }, { urls: [base] }).read()).effects).toEqual([
      { operation: "ours-1", columns: { amount: "5" } },
      { operation: "ours-2", columns: { amount: "" } },
    ]);
  });

  test("another replica is asked when the first one does not respond", async () => {
    const stuck = new URL(`http://127.0.0.1:${await silence()}`);
    const base = await listen((_, response) => response.end('{"rows":[{"ref":"ours-1"}]}'));
    const { effects, failure } = await probe({ effects: LEDGER }, { urls: [stuck, base] }).read(1_500);
    expect(failure).toBeNull();
    expect(effects).toHaveLength(1);
  });

  test.each<[string, RequestListener, string]>([
    [
      "a 404",
      (_, response) => response.writeHead(404).end("no such page"),
      "effects: GET /ledger responded 404 with no such page, expected 200",
    ],
    ["a page", (_, response) => response.end("<html>"), "effects: GET /ledger responded with <html>, expected JSON"],
    ["nothing", (_, response) => response.end(), "effects: GET /ledger responded with an empty body, expected JSON"],
    [
      "rows elsewhere",
      (_, response) => response.end('{"data":[]}'),
      "effects: GET /ledger: found no list at /rows, expected the rows there",
    ],
    [
      "columns elsewhere",
      (_, response) => response.end('{"rows":[{"reference":"ours-1"}]}'),
      "effects: found no operation in any row",
    ],
    [
      "a broken connection",
      (request) => request.socket.destroy(),
      "effects: GET /ledger got a connection that was closed before the response",
    ],
    [
      "half a response",
      (_, response) => void response.writeHead(200, { "content-length": 99 }).write("{", () => response.destroy()),
      "effects: GET /ledger got a response that was cut off",
    ],
    [
      "no end",
      (_, response) => void setInterval(() => response.write("x"), 50).unref(),
      "effects: GET /ledger got no response within 700 ms",
    ],
  ])("%s is an error in words", async (_, handler, words) => {
    const { failure } = await probe({ effects: LEDGER }, { urls: [await listen(handler)] }).read(700);
    expect(failure).toBe(words);
  });

  test("endless ground truth is read up to a limit", async () => {
    const piece = Buffer.alloc(1024 * 1024, "x");
    const base = await listen((_, response) => {
      const pour = (): void => void response.write(piece, (error) => !error && !response.destroyed && pour());
      pour();
    });
    const { failure } = await probe({ effects: LEDGER }, { urls: [base] }).read(20_000);
    // On a slow machine the time limit comes first.
    expect(failure).toMatch(
      /^effects: GET \/ledger got (a response too large to read completely|no response within 5000 ms)$/,
    );
  });

  test("a failure contains no secret", async () => {
    const base = await listen((_, response) => response.writeHead(401).end("alice-token is unknown"));
    const { failure } = await probe({ effects: LEDGER }, { urls: [base] }).read();
    expect(failure).toContain("responded 401 with [redacted] is unknown");
  });
});
