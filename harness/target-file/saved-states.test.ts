import { expect, test } from "vitest";
import type { ObjectStates } from "../model/run/object-states.ts";
import { scopeOf } from "../model/target/route-answer.ts";
import { parseSnapshot } from "./route-snapshot.ts";
import { withStates } from "./saved-states.ts";

const ROUTES = "POST /pay: refused\n";

function seen(object: string, name = "pay", second: "refused" | "books" | "ignored" = "refused"): ObjectStates {
  const stateOf = (after: string[], outcome: typeof second) => ({
    after,
    values: [],
    steps: [{ name, route: "POST /pay", outcome, bookings: [] }],
  });
  return { object, states: [stateOf([], "books"), stateOf([name], second)], requests: 2, ms: 1 };
}

const updated = (text: string, objects: ObjectStates[], isComplete = true) =>
  withStates(text, parseSnapshot(text).states ?? {}, objects, isComplete);
const SAVED = updated(ROUTES, [seen("orders")]);

test.each(["pay", "POST /a/:id/pay", "a: b #c", 'x"[y]{z}', "null", "überweisen", "redis:cart:*"])(
  "the name %s is read as it was written",
  (name) => {
    const { states, problems } = parseSnapshot(updated(ROUTES, [seen(name, name)]));
    expect(problems).toEqual([]);
    expect(states).toMatchObject({
      [name]: [
        { after: [], steps: { [name]: "books" } },
        { after: [name], steps: { [name]: "refused" } },
      ],
    });
  },
);

test("an update keeps comments, line endings, and the lines that follow", () => {
  const edited =
    `${SAVED.replace("    after pay", "    # see the contract\n    after pay").trimEnd()} # never twice\nlogs: []\n`.replaceAll(
      "\n",
      "\r\n",
    );
  expect(updated(edited, [seen("orders")])).toBe(edited);
  expect(updated(edited, [seen("orders", "pay", "ignored")])).toBe(edited.replace("refused: [pay]", "ignored: [pay]"));
});

test("an update accepts no lost guard, and only a complete one removes an object", () => {
  expect(updated(SAVED, [{ ...seen("orders", "pay", "books"), hasLostGuard: true }])).toBe(SAVED);
  expect(updated(SAVED, [seen("loans")], false)).toContain("orders:");
  expect(updated(SAVED, [seen("loans")])).not.toContain("orders:");
  expect(updated(ROUTES, [])).toBe(ROUTES);
});

test.each([
  ["states:\n  orders:\n    at first: { refusd: [pay] }", /^3: .*did you mean .?refused/],
  ["states:\n  orders:\n    paid: { refused: [pay] }", /^3: .*`at first`/],
  [
    "states:\n  orders:\n    at first: { refused: [pay], books: [pay] }",
    /^3: .*"pay" under both `refused` and `books`/,
  ],
  ["states: [orders]", /^1: .*a map of objects/],
  ["POST /pay: once per", /^1: .*once per :id/],
])("%j is an error that names its line", (text, problem) => {
  expect(parseSnapshot(text).problems.join()).toMatch(problem);
});

test.each(["once per user, code", "Once per user and code", "once  per user,code"])(
  "the answer %j has two parts",
  (answer) => {
    expect(scopeOf(parseSnapshot(`POST /pay: ${answer}`).answers["POST /pay"])).toEqual({ parts: ["user", "code"] });
  },
);
