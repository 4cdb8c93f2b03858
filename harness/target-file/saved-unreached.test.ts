import { expect, test } from "vitest";
import type { RouteList } from "../model/run/route-list.ts";
import { parseSnapshot } from "./route-snapshot.ts";
import { withUnreached } from "./saved-unreached.ts";

const LIST: RouteList = {
  from: "router",
  count: 9,
  journey: "smoke",
  gaps: [],
  unreached: [
    { route: "POST /old/:id", isNew: false },
    { route: "PUT /files/*", isNew: false },
    { route: "POST /new", isNew: true },
    { route: "POST /marked", isNew: false, isMarked: true },
  ],
};
const OTHERS = "POST /a:   once # mine\nstates:\n  orders:\n    at first: { books: [pay] }\n";

test.each([
  OTHERS,
  OTHERS.replaceAll("\n", "\r\n"),
  OTHERS.replace(/^(?=.)/gm, "  "),
  `${OTHERS}unreached: { from: source, POST /gone: untested }\nlogs: []\n`,
])("an update lists the unreached routes, accepts no new one, and keeps all other lines of %j", (old) => {
  const text = withUnreached(old, LIST);
  expect(text.startsWith(old.replace(/unreached.*/s, ""))).toBe(true);
  expect(parseSnapshot(text)).toMatchObject({
    problems: [],
    unreached: { from: "router", routes: ["POST /old/:id", "PUT /files/*"] },
  });
  expect(withUnreached(text, LIST)).toBe(text);
});

test("an update removes the routes that are reached or gone, and keeps the names and comments of the rest", () => {
  const old = "unreached:\n    from: source\n    POST /old/{a}: untested # Ann\n    POST /gone: untested\nlogs: []\n";
  expect(withUnreached(old, LIST)).toBe(
    "unreached:\n    from: router\n    POST /old/{a}: untested # Ann\n    PUT /files/*: untested\nlogs: []\n",
  );
});

test.each([
  ["unreached:", /expected a line `from`/],
  ["unreached: [POST /a]", /expected a line `from`/],
  ["unreached: { from: router, POST /a: once }", /such as `POST \/refunds: untested`/],
])("%s is a mistake", (text, problem) => {
  expect(parseSnapshot(text).problems).toEqual([expect.stringMatching(problem)]);
});
