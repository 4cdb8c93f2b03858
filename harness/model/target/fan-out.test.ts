import { expect, test } from "vitest";
import { otherSubscribers } from "./fan-out.ts";
import type { Delivery } from "./target.ts";

const paid = { id: "${message}", type: "paid", reference: "${operation}" };
const refunded = { ...paid, type: "refunded" };
const hook = (path: string, body: Delivery["body"], headers = {}): Delivery => ({
  webhook: `POST ${path}`,
  id: "/id",
  body,
  headers,
});

test.each<[string, Delivery, Delivery, boolean[]]>([
  ["each of two endpoints must handle an event that both list", hook("/a", paid), hook("/b", paid), [true]],
  [
    "each of two queues must handle an event that both list",
    { queue: "a", body: paid },
    { queue: "b", body: paid },
    [true],
  ],
  ["an endpoint may ignore another type", hook("/a", paid), hook("/b", refunded), [false]],
  ["a header can name the type", hook("/a", paid, { "X-Topic": "a" }), hook("/b", paid, { "X-Topic": "b" }), [false]],
  ["two types on one endpoint share no id", hook("/a", paid), hook("/a", refunded), []],
  ["a queue gets no event of another type", { queue: "a", body: paid }, { queue: "b", body: refunded }, []],
  ["a queue and a webhook have different senders", hook("/a", paid), { queue: "b", body: paid }, []],
  [
    "two schemes mean two senders",
    hook("/a", paid),
    { ...hook("/b", paid), sign: { scheme: "github", secret: "s" } },
    [],
  ],
  ["unrelated bodies mean two senders", hook("/a", paid), hook("/b", { id: "${message}", order: "${operation}" }), []],
])("%s", (_, one, other, expected) => {
  expect(otherSubscribers({ one, other }, "one").map(({ mustHandle }) => mustHandle)).toEqual(expected);
});
