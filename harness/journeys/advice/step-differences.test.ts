import { expect, test } from "vitest";
import type { PlainStep } from "../../model/run/plain-steps.ts";
import { stepDifferences } from "./step-differences.ts";

/** Each text is a call, or a transaction whose statements end with a semicolon. */
function stepsOf(texts: readonly string[]): readonly PlainStep[] {
  return texts.flatMap((all, transaction) =>
    all.split("; ").map((given): PlainStep => {
      const text = given.replace(/^late | with a key$/, "");
      const isLate = given.startsWith("late ") && { isLate: true as const };
      if (text.startsWith("POST"))
        return { kind: "call", text, places: [text], ...(given.endsWith("key") && { hasKey: true }), ...isLate };
      const places = /(?:from|into|^update) (\w+)/.exec(text)?.slice(1) ?? [];
      const kind = places.length === 0 ? "other" : text.startsWith("select") ? "read" : "write";
      return { kind, text, places, transaction, ...isLate };
    }),
  );
}

const READ = "select id from orders where id = $1";
const LOCK = "select pg_advisory_xact_lock($1)";
const ORDER = "insert into orders (id) values ($1)";
const KEY = "insert into keys (key) values ($1)";
const PAY = "update orders set state = $1 where id = $2";
const CALL = "POST /charges at bank";

test.each<[string, readonly string[], readonly string[]]>([
  ["writes keys and orders in one transaction, and this branch commits twice", [`${KEY}; ${ORDER}`], [KEY, ORDER]],
  ["writes its rows of orders in one transaction, and this branch commits twice", [`${PAY}; ${PAY}`], [PAY, PAY]],
  ["reads orders with a lock, and this branch without", [`${READ} for update; ${PAY}`], [`${READ}; ${PAY}`]],
  ["inserts into keys with a conflict clause, and this branch without", [`${KEY} on conflict do nothing`], [KEY]],
  ["updates orders with a condition on state, and this branch without", [`${PAY} and state = $3`], [PAY]],
  [
    "updates stock with arithmetic on n in SQL, and this branch without",
    ["update stock set n = n - $1"],
    ["update stock set n = $1"],
  ],
  [`calls ${CALL} with an idempotency key, and this branch without`, [`${CALL} with a key`], [CALL]],
  ["takes a lock (pg_advisory_xact_lock), and this branch does not", [`${LOCK}; ${PAY}`], [PAY]],
  ["reads orders, and this branch does not", [READ, PAY], [PAY]],
  ["holds its lock until it has written orders, and this branch does not", [`${LOCK}; ${PAY}`], [LOCK, PAY]],
  [
    "runs its transaction with `serializable`, and this branch without",
    [`begin isolation level serializable; ${PAY}`],
    [`begin; ${PAY}`],
  ],
  [`commits keys before it calls ${CALL}, and this branch afterwards`, [KEY, CALL], [CALL, KEY]],
  [
    "takes a lock (pg_advisory_xact_lock) before it reads orders, and this branch afterwards",
    [`${LOCK}; ${READ}`],
    [`${READ}; ${LOCK}`],
  ],
])("the base %s", (text, base, branch) => {
  expect(stepDifferences(stepsOf(base), stepsOf(branch))).toEqual({ lost: [`the base ${text}`], added: [] });
});

test.each<[string, readonly string[], readonly string[]]>([
  ["another list of columns", [READ, ORDER], [READ.replace("id", "id, note"), ORDER.replace("id", "id, note")]],
  ["another order within a transaction", [`${KEY}; ${ORDER}`], [`${ORDER}; ${KEY}`]],
  ["a new guard", [READ, PAY], [`${READ} for update; ${PAY} and state = $3`]],
  ["a job that only one side has reached", [ORDER, `late ${PAY}`], [ORDER]],
  ["another order of jobs", [`late ${PAY}`, `late ${CALL}`], [`late ${CALL}`, `late ${PAY}`]],
])("%s is no difference", (_, base, branch) => {
  expect(stepDifferences(stepsOf(base), stepsOf(branch))).toEqual({ lost: [], added: [] });
});

test("a new step is added, and nothing is lost", () => {
  expect(stepDifferences(stepsOf([ORDER]), stepsOf([READ, ORDER, CALL]))).toEqual({
    lost: [],
    added: [`only this branch calls ${CALL}, reads orders`],
  });
});

test("two reads that become one statement are neither lost nor added", () => {
  const read = (text: string, ...places: string[]): PlainStep => ({ kind: "read", text, places, transaction: 0 });
  const joined = read(`with locked as materialized (${LOCK}) ${READ}`, "locked", "orders", "advisory locks");

  const { lost, added } = stepDifferences([read(LOCK, "advisory locks"), read(READ, "orders")], [joined]);

  expect([...lost, ...added]).toEqual([]);
});
