import { expect, test } from "vitest";
import { HeardSteps } from "./heard.ts";
import { keptSteps } from "./kept-steps.ts";

test("a worker's late step goes to the scenario that it names, and its polls are left out", () => {
  const heard = new HeardSteps();
  const add = (at: number, text: string, values = ""): void => {
    const place = { at, endedAt: at, worker: "mailer", names: [], connection: 1, transaction: at };
    heard.add({
      values,
      step: { type: "statement", ...place, text, kind: "read", reads: [], writes: [], result: "SELECT 0" },
    });
  };
  for (let at = 1; at <= 10; at += 1) add(at * 100_000, "select from jobs");
  add(50_000, "select from orders");
  add(950_000, "select from mails", "marker-of-first");
  const scenarios = ["first", "second"].map((id, index) => ({
    id,
    from: index * 500_000,
    senders: new Map([[`${id}#1`, { key: null, reference: `marker-of-${id}`, endpoint: "order" }]]),
  }));
  const texts = [...keptSteps(heard, scenarios).values()].map(({ steps }) =>
    steps.map((step) => "text" in step && step.text),
  );
  expect(texts).toEqual([["select from orders", "select from mails"], []]);
});

test("a job that has only the id of a response goes to its request, unless other operations got that id too", () => {
  const heard = new HeardSteps();
  const [order, account] = ["order-0123456789abcdef", "account-0123456789abcdef"];
  heard.bodies.set("first#1", `{"id":"${order}","accountId":"${account}"}`);
  heard.bodies.set("second#1", `{"accountId":"${account}"}`);
  const place = { at: 900, endedAt: 900, worker: "mailer", names: [], connection: 1, transaction: 1 };
  heard.add({
    values: `${order} ${account}`,
    step: { type: "statement", ...place, text: "insert", kind: "write", reads: [], writes: [], result: "INSERT 0 1" },
  });
  const scenarios = ["first", "second"].map((id, index) => ({
    id,
    from: index * 500,
    senders: new Map([[`${id}#1`, { key: null, reference: `marker-of-${id}`, endpoint: "order" }]]),
  }));
  const names = [...keptSteps(heard, scenarios).values()].map(({ steps }) => steps.map((step) => step.names));
  expect(names).toEqual([[["first#1"]], []]);
});
