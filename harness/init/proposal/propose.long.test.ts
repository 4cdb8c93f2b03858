import { randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { Failure } from "../../core/fail.ts";
import { filledIn } from "../../core/placeholder.ts";
import { type ShopRequest, shopServer } from "../../dev/testing/shop-server.ts";
import type { Sample } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { PostgresSession } from "../../service/stores/postgres/session.ts";
import { sqlText } from "../../service/stores/written-row.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { type Candidates, triedProposal } from "./propose.ts";
import { targetText } from "./target-text.ts";

interface Shape {
  readonly tables: string;
  /** The SQL of each path. `${name}` is the id, the key, the body, or a field. */
  readonly writes: Readonly<Record<string, string>>;
  readonly onRetry?: string;
  readonly body?: object;
  /** The `setup` of the first operation, and its path. */
  readonly prepared?: Pick<Sample, "ownSetup" | "path">;
  /** Whether the service ignores keys and always sends the same response. */
  readonly isKeyless?: boolean;
}

const { signal } = new AbortController();
const reaper = new Reaper();
let [folder, server] = ["", ""];
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-books-"));
  server = (await startPostgres(reaper, folder, { secrets: [], signal, showsChanges: true })).url;
  await using session = await PostgresSession.open(server);
  await session.query("create role reader login in role pg_read_all_data");
}, 60_000);
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function proposalFor(
  user: string,
  {
    tables,
    writes,
    onRetry = "",
    body = { amount: 1999, buyer: "O'Hara [a]:'b", reference: "a" },
    isKeyless = false,
    prepared,
  }: Shape,
) {
  const name = `shop_${randomBytes(4).toString("hex")}`;
  await using admin = await PostgresSession.open(server);
  await admin.query(`create database ${name}`);
  const url = new URL(`/${name}`, server).href;
  await using session = await PostgresSession.open(url);
  await session.query(tables);
  let last: Promise<unknown> = Promise.resolve();
  const write = async (sql: string, { id, key, fields, path }: ShopRequest) => {
    const values = Object.entries({
      reference: "",
      ...fields,
      id,
      key,
      parent: /\d+/.exec(path)?.[0],
      body: JSON.stringify(fields),
    });
    const query = () =>
      session.query(filledIn(sql, Object.fromEntries(values.map(([field, value]) => [field, sqlText(String(value))]))));
    last = last.then(query, query);
    await last;
    return isKeyless ? { ok: true } : undefined;
  };
  await using shop = await shopServer({
    execute: (one) => write(writes[one.path.replace(/\/\d+/, "")] ?? "", one),
    onRetry: (one) => write(onRetry, one),
    ignoresKeys: isKeyless,
  });
  await using database = await WatchedDatabase.open(url.replace("postgres@", `${user}@`), signal, {
    isOwnDatabase: false,
    isOwnServer: false,
  });
  const given = { name, place: { urls: [shop.url] }, caller: {} };
  const candidateAt = (path: string) =>
    givenCandidate({ method: "POST", path, headers: {}, body: JSON.stringify(body) }, null);
  const [first = "", ...others] = Object.keys(writes);
  const explored = { given, traffic: trafficTo([new URL(shop.url)], signal), database, processor: null };
  const one = candidateAt(first);
  const candidates: Candidates = prepared
    ? [{ ...one, samples: [{ ...one.samples[0], ...prepared }] }]
    : [one, ...others.map(candidateAt)];
  const proposal = await triedProposal(explored, candidates, url);
  const file = parse(targetText(given, proposal));
  if (proposal.operations.length > 0)
    parseTarget(file, folder, (mistakes) => new Failure("usage", JSON.stringify(mistakes)));
  if (file.records) await database.query(file.records.sql);
  return { ...proposal, file };
}

const SALES = "create table sales (id int, buyer text, reference text, amount numeric);";
const SALE = "insert into sales values (${id}, ${buyer}, ${reference}, ${amount});";
const OF_SALES = "select reference as operation, id, amount from sales";

const BUSY: Shape = {
  tables: `${SALES} create table outbox (like sales); create table calls (like sales); create table seen (token text, phase text, request jsonb)`,
  writes: {
    "/orders": `insert into seen values (\${key}, 'begun', \${body}); ${SALE.replace("sales", "outbox")} ${SALE.replace("sales", "calls")} ${SALE} update seen set phase = 'over' where token = \${key}`,
  },
  onRetry: SALE.replace("sales", "calls"),
};
const RECORDS = { sql: "select token as key, phase as state from seen", completed: ["over"] };
const UNLOGGED: Shape = {
  tables: "create table carts (reference text primary key); create unlogged table sales (document jsonb)",
  writes: {
    "/orders": "insert into carts values (${reference}) on conflict do nothing; insert into sales values (${body})",
  },
};
const OF_UNLOGGED = "select document #>> array['reference'] as operation from sales";
const user = "reader";

describe.concurrent("as a user without a change stream", () => {
  test("an outbox, a trail of attempts, and the keys are not the effects", async () => {
    const { file, effects } = await proposalFor(user, BUSY);
    expect(effects?.seen).toContain("found by a search");
    expect(file).toMatchObject({ effects: { sql: OF_SALES }, records: RECORDS, tables: { undecided: "inconclusive" } });
  });

  test("an operation with a setup is found by the id that it acts on, and not by the rows of that setup", async () => {
    const { file } = await proposalFor(user, {
      tables: `${SALES} create table captures (id int, sale_id int); create table fees (sale_id int)`,
      writes: {
        "/sales/capture": "insert into captures values (${id}, ${parent})",
        "/sales": `${SALE} insert into fees values (\${id})`,
      },
      body: {},
      prepared: {
        path: "/sales/${sale}/capture",
        ownSetup: {
          sale: {
            request: { path: "/sales", body: { amount: 1, buyer: "a", reference: "${operation}" } },
            value: "/id",
          },
        },
      },
    });
    expect(file.effects.sql).toBe("select sale_id::text as operation from captures");
  });

  test("of a double entry one row counts, also with odd names, partitions, and a hashed key", async () => {
    const table = '"My Books"."a: ""b"""';
    const { file, records } = await proposalFor(user, {
      tables: `create schema "My Books"; create table ${table} (tags text[], "order" text, "Sum" int) partition by list ("Sum"); create table part partition of ${table} default; create table seen (digest bytea, reference text)`,
      writes: {
        "/orders": `insert into ${table} values ('{a,b}', \${reference}, -\${amount}::int), ('{}', \${reference}, \${amount}); insert into seen values (sha256(\${key}), \${reference})`,
      },
    });
    expect(file.effects.sql).toBe(`select "order" as operation from ${table} where "Sum" > 0`);
    expect(records).toMatchObject({ isOff: true, seen: expect.stringContaining("seen has the key only as a hash") });
  });

  test("a table with one row for two effects is not taken, and a marker may be in JSON", async () => {
    expect((await proposalFor(user, UNLOGGED)).file.effects.sql).toBe(OF_UNLOGGED);
  });

  test("operations share one query, in which no effect counts twice", async () => {
    const [ORDER, REFUND] = ["orders", "refunds"].map((table) => SALE.replace("sales", table));
    const { file } = await proposalFor(user, {
      tables: `${SALES} create table orders (like sales); create table refunds (like sales)`,
      writes: { "/orders": `${ORDER} ${SALE}`, "/tips": SALE, "/refunds": `${REFUND}` },
    });
    expect(Object.keys(file.operations)).toEqual(["orders", "tips", "refunds"]);
    expect(file.effects.sql).toMatch(/^select [\w:, ]+ from sales union all select [\w:, ]+ from refunds$/);
    expect(file.contract.scope.endpoint).toEqual(["mismatch"]);
  });

  test("a row that a second effect only raises gets a total", async () => {
    const { file } = await proposalFor(user, {
      tables: "create table items (reference text primary key, quantity int)",
      writes: {
        "/cart":
          "insert into items values (${reference}, ${quantity}) on conflict (reference) do update set quantity = items.quantity + excluded.quantity",
      },
      body: { quantity: 1, reference: "a" },
    });
    expect(file.totals.sql).toBe("select reference as operation, sum(quantity) as quantity from items group by 1");
  });

  test("a stored request is never taken for the effect", async () => {
    const { file } = await proposalFor(user, {
      tables: "create table sales (amount int); create table seen (token text, request jsonb)",
      writes: { "/orders": "insert into sales values (${amount}); insert into seen values (${key}, ${body})" },
      body: { amount: 5 },
    });
    expect(file.effects).toBeUndefined();
    expect(file.operations.orders.request.body).toEqual({ amount: 5 });
  });
});

describe.concurrent("with the change stream", () => {
  test("the file has no query for the effects, and names the database and the key records", async () => {
    const { file, effects, totals } = await proposalFor("postgres", BUSY);
    expect([effects, totals]).toEqual([undefined, undefined]);
    expect(file.tables).toEqual({ undecided: "inconclusive", on: expect.stringMatching(/^postgres/) });
    expect(file.records).toMatchObject(RECORDS);
  });

  test("key records are found in a table with odd names", async () => {
    const table = '"My Books"."a: ""b"""';
    const { file } = await proposalFor("postgres", {
      tables: `${SALES} create schema "My Books"; create table ${table} ("Token" text, state text)`,
      writes: { "/orders": `insert into ${table} values (\${key}, 'done'); ${SALE}` },
    });
    expect(file.records.sql).toBe(`select "Token" as key, state from ${table}`);
  });

  test("effects in an unlogged table get a query", async () => {
    expect((await proposalFor("postgres", UNLOGGED)).file.effects.sql).toBe(OF_UNLOGGED);
  });

  test("a body without a text gets a field that the service stores, and a key beside the effect is no record", async () => {
    const { file, records } = await proposalFor("postgres", {
      tables: "create table sales (key text, reference text)",
      writes: { "/orders": "insert into sales values (${key}, ${reference})" },
      body: { amount: 5 },
    });
    expect(file.operations.orders.request.body).toEqual({ amount: 5, reference: "${operation}" });
    expect(records.seen).toContain("stored with the effect");
  });

  test("an operation that sets a value needs no key, and one that adds to it does", async () => {
    const { operations, notes } = await proposalFor("postgres", {
      tables: "create table stock as select 0 as level",
      writes: { "/set": "update stock set level = ${amount}", "/add": "update stock set level = level + ${amount}" },
      body: { amount: 5 },
      isKeyless: true,
    });
    expect(operations.map(({ line }) => line)).toEqual(["POST /add"]);
    expect(notes[0]).toContain("POST /set needs no key: its effect is idempotent");
    expect(notes[1]).toContain("POST /add was not seen to read a key");
  });

  test("an operation that reads its key comes before one that does not", async () => {
    const { file } = await proposalFor("postgres", {
      tables: `${SALES} create table keys (key text check (key <> ''))`,
      writes: { "/carts": SALE, "/orders": `insert into keys values (\${key}); ${SALE}` },
      isKeyless: true,
    });
    expect(Object.keys(file.operations)).toEqual(["orders", "carts"]);
  });

  test("an operation that inserts a row unless it finds one stays, because duplicates can race there", async () => {
    const { operations } = await proposalFor("postgres", {
      tables: "create table sales (reference text)",
      writes: {
        "/orders":
          "insert into sales select ${reference} where not exists (select from sales where reference = ${reference})",
      },
      isKeyless: true,
    });
    expect(operations.map(({ line }) => line)).toEqual(["POST /orders"]);
  });
});
