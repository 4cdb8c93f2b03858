import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { parseTarget } from "../target-file.ts";

const compose = { service: "api" };
const parse = (start: object) => () =>
  parseTarget(
    {
      name: "shop",
      start: { ready: "GET /health", ...start },
      operations: { order: { request: { method: "POST", path: "/orders", body: { reference: "${operation}" } } } },
      effects: { sql: "select reference as operation from orders", on: "postgres" },
    },
    ".",
    (mistakes) => new Failure("usage", mistakes.map(({ message }) => message).join("\n")),
  );

test("a compose target needs no command, no ${port}, and no ${postgres}", () => {
  expect(parse({ compose })).not.toThrow();
});

test.for([
  [{}, "found no `command`"],
  [{ compose, command: "node server.js" }, "found both `command` and `compose`"],
  [{ compose, env: { PORT: "${port}" } }, "found ${port}, expected a fixed value"],
] as const)("the start %j is refused", ([start, message]) => {
  expect(parse(start)).toThrow(message);
});
