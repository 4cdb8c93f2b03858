/** Checks the generator without Idemproof: its SQL runs on each store, and its tally of effects is accurate. */
import { randomUUID } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Reaper } from "../../../service/process/reaper.ts";
import { startMysql } from "../../../service/stores/mysql/mysql.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { type Axes, axesInWords, FAULT_DEFECTS, KEYLESS, keylessOf, WORK_DEFECTS } from "../axes.ts";
import { draw } from "../draw.ts";
import { type Note, outcomesOf, type Tally, tallyOf } from "../tally.ts";
import type { Driver } from "./drivers/driver.ts";
import { open as openMysql } from "./drivers/mysql.ts";
import { open as openPostgres } from "./drivers/postgres.ts";
import { open as openSqlite } from "./drivers/sqlite.ts";
import { handle } from "./handler.ts";
import { receiveKeyless } from "./keyless.ts";
import type { Order } from "./part.ts";
import { type Service, serviceOf } from "./service.ts";

/** Enough to draw most values of each axis. SQLite is slow, because its service pauses before each statement. */
const SERVICES = { postgres: 39, mysql: 39, sqlite: 13 };
const FAULT = "the test broke this statement";
const TIMEOUT_MS = 300_000;

const options = { secrets: [], signal: new AbortController().signal };
const reaper = new Reaper();
let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-shapes-"));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

test("on PostgreSQL, the tally shows harm for a defect and for nothing else", { timeout: TIMEOUT_MS }, async () => {
  const { url } = await startPostgres(reaper, folder, options);
  await checkServices("postgres", () =>
    emptied(openPostgres(url), "drop schema public cascade", "create schema public"),
  );
});

test("on MySQL, the tally shows harm for a defect and for nothing else", {
  tags: "mysql",
  timeout: TIMEOUT_MS,
}, async () => {
  const { url } = await startMysql(reaper, folder, options);
  const name = new URL(url).pathname.slice(1);
  await checkServices("mysql", () =>
    emptied(openMysql(url), `drop database ${name}`, `create database ${name}`, `use ${name}`),
  );
});

test("on SQLite, the tally shows harm for a defect and for nothing else", { timeout: TIMEOUT_MS }, () =>
  checkServices("sqlite", async () => openSqlite(join(folder, `${randomUUID()}.db`))),
);

test("without a key, the tally shows harm for a defect and for nothing else", { timeout: TIMEOUT_MS }, async () => {
  for (const [seed, value] of KEYLESS.entries()) {
    await using driver = openSqlite(join(folder, `${randomUUID()}.db`));
    const [axes] = draw(seed, 1, { STORE: "sqlite", NOISE: "none", KEYLESS: value }) as [Axes];
    const { harms } = await provokeKeyless(axes, driver);
    expect.soft(Object.keys(harms).length === 0, axesInWords(axes)).toBe(keylessOf(axes).defect === "right");
  }
});

async function emptied(driver: Driver, ...statements: readonly string[]): Promise<Driver> {
  const { query, release } = await driver.connect();
  for (const sql of statements) await query(sql);
  release(false);
  return driver;
}

async function checkServices(STORE: Axes["STORE"], openEmpty: () => Promise<Driver>): Promise<void> {
  const errors = vi.spyOn(console, "error").mockImplementation(() => {});
  for (const axes of draw(1, SERVICES[STORE], { STORE, SECOND: "none", CLUTTER: "none" })) {
    await using driver = await openEmpty();
    errors.mockClear();
    const { harms } = await provoke(axes, driver);
    const name = axesInWords(axes);
    expect
      .soft(
        [...new Set(errors.mock.calls.flat())].filter((message) => message !== FAULT),
        name,
      )
      .toEqual([]);
    if (axes.DEFECT === "none") expect.soft(harms, name).toEqual({});
    else if (!mayStayHarmless(axes)) expect.soft(harms, name).not.toEqual({});
  }
  errors.mockRestore();
}

/**
 * Whether this test may fail to provoke the defect. It causes no deadlock and no kill. A voucher can be redeemed only
 * once anyway. SQLite cannot report the outcome of a commit that the test broke.
 */
function mayStayHarmless({ SHAPE, STORE, DEFECT }: Axes): boolean {
  if (FAULT_DEFECTS.some((one) => one === DEFECT)) return true;
  const isInWork = WORK_DEFECTS.some((one) => one === DEFECT);
  return (SHAPE === "redeem" && !isInWork) || (STORE === "sqlite" && DEFECT === "respond-before-commit");
}

/** Sends two requests at once, and then breaks each statement of a single one in turn, and retries. */
async function provokeKeyless(axes: Axes, driver: Driver): Promise<Tally> {
  const { kind, bothFit } = keylessOf(axes);
  const notes: Note[] = [];
  let stepsLeft = Number.POSITIVE_INFINITY;
  const step = (): void => {
    if (stepsLeft-- === 0) throw new Error(FAULT);
  };
  const service = serviceOf(axes, withSteps(driver, step), (note) => notes.push(note));
  const post = (url: string, quantity: number) =>
    receiveKeyless(service, Object.assign(Readable.from([JSON.stringify({ quantity })]), { url }) as IncomingMessage);
  async function newAction(): Promise<string> {
    const [, bill] = (await post("/bills", bothFit ? 12 : 5)) as [number, { id: string }];
    return kind === "run" ? "/bills/run" : `/bills/${bill.id}/${kind === "race" ? "take" : "pay"}`;
  }
  await service.migrate();
  const contested = await newAction();
  await Promise.all([post(contested, 4), post(contested, 3)]);
  const needsFault = /two-commits|swallowed-error|(click|run)-right/.test(axes.KEYLESS ?? "");
  for (let steps = 0, hasFired = needsFault; hasFired; steps += 1) {
    const action = await newAction();
    stepsLeft = steps;
    await post(action, 1);
    hasFired = stepsLeft < 0;
    stepsLeft = Number.POSITIVE_INFINITY;
    await post(action, 1);
  }
  return tallyOf([notes], axes.SIDE !== "none");
}

/** Sends a burst, and then breaks each statement of an order in turn, before and after it runs, and retries. */
async function provoke(axes: Axes, driver: Driver): Promise<Tally> {
  const notes: Note[] = [];
  let stepsLeft = Number.POSITIVE_INFINITY;
  const step = (): void => {
    if (stepsLeft-- === 0) throw new Error(FAULT);
  };
  const service = serviceOf(axes, withSteps(driver, step), (note) => notes.push(note));
  async function send(order: Order, to = service): Promise<boolean> {
    const statuses: number[] = [];
    await handle(to, { ...order, attempt: randomUUID() }, ([status]) => statuses.push(status));
    return statuses[0] === 201 || statuses[0] === 204;
  }
  await service.migrate();
  const [doubled, overlapping] = [await newOrder(service), withOverlap(service, 3)];
  await Promise.all([doubled, doubled, doubled].map((order) => send(order, overlapping)));
  await send(doubled);
  for (let steps = 0, hasFired = true; hasFired; steps += 1) {
    const order = await newOrder(service);
    stepsLeft = steps;
    const isDone = await send(order);
    hasFired = stepsLeft < 0;
    stepsLeft = Number.POSITIVE_INFINITY;
    await service.settle(notes);
    if (!isDone) await send(order);
  }
  await provokeWorker(
    service,
    async (steps, work) => {
      stepsLeft = steps;
      await work().catch((error: Error) => console.error(error.message));
      const hasFired = stepsLeft < 0;
      stepsLeft = Number.POSITIVE_INFINITY;
      await service.settle(notes);
      return hasFired;
    },
    async () => send(await newOrder(service)),
  );
  for (const { job } of service.parts) await job?.run(service);
  if (axes.STORE !== "sqlite") await expectRowsAsCounted(service, notes);
  return tallyOf([notes], axes.SIDE !== "none");
}

/** Runs two pollers at once, lets one stall until the other has its task, and breaks each statement of a job in turn. */
async function provokeWorker(
  service: Service,
  breakAfter: (steps: number, work: () => Promise<unknown>) => Promise<boolean>,
  placeOrder: () => Promise<unknown>,
): Promise<void> {
  const { poller } = service.worker;
  if (!poller) return;
  const afterLease = async (): Promise<unknown> => {
    await service.query("update {tasks} set {locked_until} = '2000-01-01' where {status} = 'running'");
    return poller.run(service);
  };
  await Promise.all([poller.run(service), poller.run(service)]);
  await placeOrder();
  let transactions = 0;
  await poller.run({
    query: service.query,
    async transaction(work) {
      if (++transactions === 2) await afterLease();
      return service.transaction(work);
    },
  });
  for (let steps = 0, hasFired = true; hasFired; steps += 1) {
    await placeOrder();
    hasFired = await breakAfter(steps, () => poller.run(service));
    await afterLease();
  }
}

/** Holds each request after it has looked up its key, until `count` requests have done so. The race then cannot miss. */
function withOverlap(service: Service, count: number): Service {
  const { find } = service.mechanism;
  if (find === undefined) return service;
  let release = () => {};
  const allHaveLooked = new Promise<void>((resolve) => {
    release = resolve;
  });
  let left = count;
  const held: typeof find = async (...args) => {
    const record = await find(...args);
    if (--left === 0) release();
    await allHaveLooked;
    return record;
  };
  return { ...service, mechanism: { ...service.mechanism, find: held } };
}

function withSteps(driver: Driver, step: () => void): Driver {
  return {
    ...driver,
    async connect() {
      const { query, release } = await driver.connect();
      return {
        release,
        async query(sql, ...values) {
          step();
          const result = await query(sql, ...values);
          step();
          return result;
        },
      };
    },
  };
}

async function newOrder({ shape, query }: Service): Promise<Order> {
  const key = randomUUID();
  const resource = String(await shape.resource?.create(query, 1, key));
  const names = { operation: key, attempt: randomUUID(), key, scopedKey: key, fingerprint: key, reference: key };
  return { ...names, user: 1, path: "/orders", resource, amount: 1999, currency: "usd" };
}

async function expectRowsAsCounted({ axes, query }: Service, notes: readonly Note[]): Promise<void> {
  const outcomes = outcomesOf(notes);
  const writes = notes.flatMap((note) =>
    note.kind === "committing" && outcomes.get(note.transaction) === "committed" ? note.writes : [],
  );
  const tables = { main: axes.SHAPE === "event" && "{order_events}", side: axes.SIDE.endsWith("fee") && "{fees}" };
  for (const [part, table] of Object.entries(tables)) {
    if (!table) continue;
    const { rows } = await query(`select 1 from ${table}`);
    expect.soft(rows.length, axesInWords(axes)).toBe(writes.filter((write) => write.part === part).length);
  }
}
