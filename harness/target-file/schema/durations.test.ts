import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { schemaErrors } from "../../dev/testing/published-schemas.ts";
import { parseTarget } from "../target-file.ts";

const request = { path: "/orders", body: { waitMs: "2s" } };
const described = (more: object) => ({
  name: "shop",
  start: { command: "serve ${port}", env: { timeoutMs: "2s" }, ready: "GET /", readyMs: "1m30s" },
  operations: { order: { request, slow: { headers: { work: "1" }, ms: "0.3 s" } } },
  ...more,
});
const parse = (input: unknown) =>
  parseTarget(input, ".", (mistakes) => new Failure("usage", mistakes.map(({ message }) => message).join("\n")));

test("a time in a key of the schema becomes milliseconds, and one in a body or a variable stays", () => {
  const input = described({
    contract: { extends: "strict", leaseMs: "1.1s", retentionMs: "7 days" },
    patienceMs: 2000,
  });
  const { file, contract } = parse(input);
  expect(contract).toMatchObject({ leaseMs: 1_100, retentionMs: 604_800_000 });
  expect(file).toMatchObject({
    patienceMs: 2_000,
    start: { readyMs: 90_000, env: { timeoutMs: "2s" } },
    operations: { order: { request: { method: "POST", body: { waitMs: "2s" } }, slow: { ms: 300 } } },
  });
  expect(schemaErrors("target", input)).toEqual([]);
});

test.each([
  [{ patienceMs: "2 months" }, "or a time such as 2s"],
  [{ patienceMs: "1m30" }, "or a time such as 2s"],
  [{ contract: { fingerprint: "canonicl" } }, "did you mean canonical?"],
  [{ operations: { order: { request }, success: [201] } }, "If success belongs to the entry above it, indent it"],
])("%j gets a hint", (more, words) => {
  expect(() => parse(described(more))).toThrow(words);
});
