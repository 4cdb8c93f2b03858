// @module-tag linux
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { GUARDED, runVouchers, voucherProject } from "../../../dev/testing/voucher-project.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { PostgresSession } from "../../../service/stores/postgres/session.ts";

const REDEEM = "POST /vouchers/:id/redeem";
/** Both tests sign up the same user and create the same code, which the real service accepts only once. */
const IN_MEMORY = "await newVoucher(build(inMemory())); await redeemOne(build(inMemory()));";

test("a suite with a store in memory finds a race", async () => {
  const { code, routes, output } = await runVouchers(await voucherProject(IN_MEMORY));
  expect([code, routes], output).toEqual([1, { "POST /signup": "pass", "POST /vouchers": "pass", [REDEEM]: "fail" }]);
});

test("a suite with a store in memory passes the repaired service", async () => {
  const { code, routes, output } = await runVouchers(await voucherProject(IN_MEMORY, GUARDED));
  expect([code, routes[REDEEM]], output).toEqual([0, "pass"]);
});

test("a user and an object of a fixture are borrowed from the requests of other tests", async () => {
  const suite = `const store = inMemory();
    await Promise.all(["fixture-token", "v-77"].map((id) => store.add("", id)));
    await post(build(store), "/vouchers/v-77/redeem");
    await post(build(store), "/vouchers", { code: "V-2" }, { authorization: "Bearer fixture-token" });
    await post(build(store), "/signup", { email: "bob@example.com" });`;
  const { routes, output } = await runVouchers(await voucherProject(suite));
  expect(routes, output).toEqual({ "POST /signup": "pass", "POST /vouchers": "pass", [REDEEM]: "fail" });
});

test("the rows in a test's own schema, at a fixed address, stand for those of the service", async () => {
  const suite = `const fixed = { connectionString: "postgres://shop:secret@localhost:5432/shop_ci" };
    await inPostgres(fixed, "test_1");
    const store = await inPostgres(fixed, "test_2");
    await inPostgres(fixed, "test_3");
    await store.add("vouchers", "v-77", "of a fixture");
    await post(build(store), "/vouchers/v-77/redeem");`;
  const { routes, output } = await runVouchers(await voucherProject(suite));
  expect(routes, output).toEqual({ [REDEEM]: "fail" });
});

test("a suite runs on a given server that the service needs, and changes none of its databases", async () => {
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, await temporaryFiles({}));
  await using admin = await PostgresSession.open(url);
  for (const sql of ["create role only_here", "create database shop_test", "create table mine ()"])
    await admin.query(sql);
  const state = async () => (await admin.query("select datname, to_regclass('mine') from pg_database order by 1")).rows;
  const before = await state();
  const suite = `const other = await inPostgres({ database: "idemproof" });
    await other.run("drop schema public cascade");
    await other.run("drop database shop_test").catch(() => {});
    await redeemOne(build(await inPostgres()));`;
  const directory = await voucherProject(suite, { ...GUARDED, SETUP: "grant select on ledger to only_here" });
  const { code, routes, output } = await runVouchers(directory, "--database", url, "--route", "redeem");
  expect([code, routes[REDEEM]], output).toEqual([0, "pass"]);
  expect(await state()).toEqual(before);
});
