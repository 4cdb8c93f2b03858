import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { parseTarget } from "../target-file.ts";

function reading(operation: object, others: object = {}): () => unknown {
  const request = { method: "POST", path: "/${account}", body: "<amount>5</amount>" };
  const file = {
    name: "a",
    urls: ["http://127.0.0.1:1"],
    operations: { pay: { request, success: [201], ...operation } },
    ...others,
  };
  return () => parseTarget(file, ".", (all) => new Failure("usage", all.map(({ message }) => message).join("\n")));
}

const final = { pointer: "/state", values: ["done", "failed"] };

test.each([
  [{ pending: { final: { ...final, values: ["done", "bounced"] } } }, "expected `failed` beside `values`"],
  [{ pending: { final: { ...final, values: ["failed"] } } }, "found only states of failure"],
  [{ pending: { final: { ...final, failed: ["lost"] } } }, "states that `values` has too"],
  [{ pending: { final: { ...final, pointer: "(a)(b)" } } }, "a pattern with one group"],
  [{ pending: { final, follow: "body:url" } }, "as in body:/url"],
  [{ pending: { final, follow: "location" } }, "expected header:location"],
  [{ outcome: ["<amount>(.*"] }, "a pattern with one group"],
  [{ outcome: { "<amount>(.*": 6 } }, "a pattern with one group"],
  [{ outcome: ["<sum>(.*)</sum>"] }, "a pattern that matches request.body"],
  [{ invalid: { "(": 1 } }, "a pattern with one group that matches"],
])("the mistake in %j is named", (operation, words) => {
  expect(reading(operation)).toThrow(words);
});

test("every caller must make what an operation needs, and before its use", () => {
  const step = (path: string): object => ({ request: { path }, value: "/id" });
  const read = reading(
    {},
    { callers: { alice: { setup: { card: step("/${account}"), account: step("/") } }, bob: {} } },
  );
  expect(read).toThrow("callers.bob: found no setup.account");
  expect(read).toThrow("expected setup.account before this request");
});
