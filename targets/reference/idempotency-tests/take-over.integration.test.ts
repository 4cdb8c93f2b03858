import { randomUUID } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Database } from "../testing/database.ts";
import { orderNamed, Service } from "../testing/service.ts";
import { stores } from "../testing/stores.ts";

let database: Database;
beforeAll(async () => {
  database = await Database.start();
});
afterAll(async () => {
  await database[Symbol.asyncDispose]();
});

const leased = stores.filter(({ hasLease }) => hasLease);

test.each(leased)(
  "a retry does not wait for a record that its holder is completing: $name",
  async ({ table, steps }) => {
    await using service = await Service.open(database.url, { steps });
    const key = randomUUID();
    const order = { key, body: orderNamed(key) };
    expect((await service.send({ ...order, headers: { "lab-fail": "before-effect" } })).status).toBe(503);
    const holder = await database.pool.connect();
    await holder.query("begin");
    await holder.query(`select from ${table} where key = $1 for update`, [key]);
    try {
      expect(await service.send(order)).toMatchObject({ status: 409, headers: { "retry-after": "1" } });
    } finally {
      await holder.query("rollback");
      holder.release();
    }
    expect(await service.send(order)).toMatchObject({ status: 201, isReplay: false });
  },
);

test("a two-transaction key can be taken over with another version of its fingerprint", async () => {
  await using before = await Service.open(database.url, { fingerprintVersion: 1 });
  await using after = await Service.open(database.url, { fingerprintVersion: 2, way: "one-transaction" });
  const key = randomUUID();
  const order = { key, body: orderNamed(key) };
  expect((await before.send({ ...order, headers: { "lab-fail": "before-effect" } })).status).toBe(503);
  const first = await after.send(order);
  expect(first).toMatchObject({ status: 201, isReplay: false });
  expect(await before.send(order)).toMatchObject({ status: 201, isReplay: true, body: first.body });
});
