import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { remembered } from "../../../core/remembered.ts";
import { idemproof } from "../../../dev/testing/command.ts";
import type { Report } from "../../../report/report.ts";

/**
 * Each user has a list, and ids that count from 1. With `isBroken`, a retry of the second user adds an order that no
 * response shows. A request with the amount 0 is refused, and then uses up its key.
 */
async function cellsAt(isBroken: boolean) {
  const lists = new Map<string, object[]>();
  const responses = new Map<string, object>();
  const server = createServer(async (request, response) => {
    const send = (status: number, body: unknown) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    const user = String(request.headers.authorization);
    const orders = remembered(lists, user, () => []);
    if (request.method === "GET") return send(200, orders);
    const { amount } = JSON.parse(await text(request));
    const key = `${user} ${request.headers["idempotency-key"]}`;
    const known = responses.get(key);
    const order = { id: orders.length + 1, amount };
    if (known && isBroken && user.endsWith("bob")) orders.push(order);
    if (known) return send(200, known);
    if (amount > 0 || isBroken) responses.set(key, amount > 0 ? order : { status: "duplicate" });
    if (amount === 0) return send(400, { error: "amount" });
    orders.push(order);
    return send(201, order);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const directory = await mkdtemp(join(tmpdir(), "idemproof-other-list-"));
  await using _ = { [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) };
  using __ = { [Symbol.dispose]: () => server.close().closeAllConnections() };
  const { stdout } = await idemproof([
    ...["run", "--url", `http://127.0.0.1:${(server.address() as AddressInfo).port}`, "--request", "POST /orders"],
    ...["--body", '{"amount":1999}', "--effects", "GET /orders", "--header", "authorization: Bearer of-alice"],
    ...["--other-user", "authorization: Bearer of-bob", "--only", "same-key-other-caller,validation-error"],
    ...["--quick", "--json", "--no-minimise", "--report-dir", directory],
  ]);
  const { verdict, routes }: Report = JSON.parse(stdout);
  const stateOf = (column: string) => routes?.[0]?.cells?.find(({ situation }) => situation === column)?.state;
  return [verdict, stateOf("user"), stateOf("errors")];
}

test("a URL shows the duplicates in a second user's own list, and a key that a refusal used up", async () => {
  expect(await Promise.all([cellsAt(false), cellsAt(true)])).toEqual([
    ["pass", "pass", "limit"],
    ["fail", "fail", "fail"],
  ]);
});
