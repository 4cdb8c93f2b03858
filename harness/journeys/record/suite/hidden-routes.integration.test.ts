// @module-tag linux
/** In each of these suites, one route ignores its key, and the way in which the suite reaches it could hide that. */
import { expect, test } from "vitest";
import { runVouchers, voucherProject } from "../../../dev/testing/voucher-project.ts";

test("procedures behind one parameter, late GraphQL operations, and old webhooks get their own verdicts", async () => {
  const suite = `const app = build(await inPostgres(), "whsec_of-the-test", Infinity);
    for (const name of [...Array(15).fill("deposit"), "withdraw"]) {
      await post(app, "/rpc/" + name, {}, keyed());
      await post(app, "/graphql", { query: "mutation { " + name + " }" }, keyed());
    }
    const event = { id: "evt_1", amount: 5 };
    await post(app, "/webhook", event, { "stripe-signature": signature(event, "whsec_of-the-test", 1700000000) });`;
  const { routes, output } = await runVouchers(await voucherProject(suite));
  expect(routes, output).toEqual({
    "POST /rpc/deposit": "pass",
    "POST /rpc/withdraw": "fail",
    "POST /graphql deposit": "pass",
    "POST /graphql withdraw": "fail",
    "POST /webhook": "fail",
  });
});

test("a write of another test process does not count for the open request", async () => {
  const suite = `const store = await inPostgres();
    if (process.argv[2]) await store.add("users", "of-another-test", "bob");
    else {
      const { execFileSync } = await import("node:child_process");
      const redeem = (id) => (execFileSync(process.execPath, [process.argv[1], "other"]), store.redeem(id));
      await store.add("vouchers", "v-77", "of a fixture");
      await post(build({ ...store, redeem }), "/vouchers/v-77/redeem");
    }`;
  const { routes, output } = await runVouchers(await voucherProject(suite));
  expect(routes, output).toEqual({ "POST /vouchers/:id/redeem": "fail" });
});

test("a bad id that an error middleware refuses does not become a route", async () => {
  const suite = `const store = await inPostgres();
    await store.add("vouchers", "v-77", "of a fixture");
    await post(build(store), "/vouchers/v-77/redeem");
    // Express makes these assignments on the way to an error middleware.
    const server = (await import("node:http")).createServer((request, response) => {
      request.route = {};
      request.params = { id: "not-a-uuid" };
      request.params = {};
      response.writeHead(400).end();
    }).listen(0, "127.0.0.1");
    await new Promise((go) => server.once("listening", go));
    await fetch("http://127.0.0.1:" + server.address().port + "/vouchers/not-a-uuid/redeem", { method: "POST" });
    server.close();`;
  const { routes, output } = await runVouchers(await voucherProject(suite));
  expect(routes, output).toEqual({ "POST /vouchers/:id/redeem": "fail" });
});

test("a request that overlaps with another one of its process is tested too", async () => {
  const suite = `const app = build(await inPostgres());
    await Promise.all([post(app, "/signup", { email: "ann@example.com" }), post(app, "/rpc/withdraw", {}, keyed())]);`;
  const { routes, output } = await runVouchers(await voucherProject(suite));
  expect(routes, output).toEqual({ "POST /signup": "pass", "POST /rpc/withdraw": "fail" });
});
