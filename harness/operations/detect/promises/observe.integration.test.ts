import { expect, test } from "vitest";
import { Failure } from "../../../core/fail.ts";
import { type Page, publishedServer } from "../../../dev/testing/published-server.ts";
import { trafficTo } from "../../../http/traffic.ts";
import { contracts } from "../../../model/contracts/list.ts";
import { strict } from "../../../model/contracts/strict.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import { Client } from "../client.ts";
import { compared, nearest } from "./compare.ts";
import { observe } from "./observe.ts";

const response = (status: number, headers = {}) => ({ status, headers, body: { code: `code-${status}` } });
const coded = (status: number) => ({ status, pointer: "/code", value: `code-${status}` });
const USUAL: Page = { header: "Idempotency-Key", compares: "payload", mismatch: response(422) };

async function observed(page: Page) {
  await using server = await publishedServer(page);
  const request = { method: "POST", path: "/orders", body: { amount: 1, reference: "${operation}" } };
  const slow = { headers: { "work-ms": "300" }, ms: 300 };
  const placement = page.header.startsWith("/")
    ? { body: page.header }
    : { header: page.header, quoted: page.isQuoted ?? false };
  const file = {
    name: "tested",
    urls: [server.url],
    callers: { alice: { headers: { authorization: "alice" } }, bob: { headers: { authorization: "bob" } } },
    operations: { create: { request, success: [201], outcome: ["/amount"], invalid: { amount: -1 }, slow } },
    contract: { extends: "strict", key: { placement } },
  };
  const target = parseTarget(file, ".", () => new Failure("usage", "not a target"));
  return await observe(await Client.open(trafficTo([new URL(server.url)], new AbortController().signal), target));
}

test.concurrent.each<readonly [string, Partial<Page>, object]>([
  [
    "optional keys",
    {},
    {
      "key.missing": "executes",
      "key.maxLength": "undocumented",
      "inFlight.answers": "undocumented",
      "scope.caller": ["separate"],
      fingerprint: "canonical",
      "stored.validation": ["released"],
    },
  ],
  [
    "a key in the body",
    { header: "/meta/key", longest: 45, missing: response(400) },
    { "key.missing": [400], "key.maxLength": 45, "key.malformed": "undocumented", mismatch: [coded(422)] },
  ],
  ["a key in quotes", { isQuoted: true, longest: 64 }, { "key.maxLength": 64, "key.malformed": [400] }],
  ["keys in any case", { storedKey: (key) => key.toLowerCase() }, { "key.caseSensitive": "undocumented" }],
  ["compared bytes", { compares: "bytes", mismatch: response(409) }, { fingerprint: "raw", mismatch: [coded(409)] }],
  ["stored errors", { keeps: () => true }, { "stored.validation": ["stored"] }],
  [
    "refused duplicates",
    { inFlight: response(425, { "retry-after": "1" }) },
    { "inFlight.answers": [425], "inFlight.retryAfter": "required" },
  ],
  [
    "replays of the present state",
    { replay: ({ body }) => ({ status: 200, headers: { "x-replayed": "yes" }, body: { ...body, state: "paid" } }) },
    {
      "replay.body": "current-state",
      "replay.statuses": [200],
      "replay.marker": { header: "x-replayed", value: "yes" },
    },
  ],
  [
    "no memory",
    { keeps: () => false },
    { "replay.body": "a retry does not get the first response", mismatch: "undocumented" },
  ],
])("it reads the contract of a service with %s", async (_, page, expected) => {
  const lines = compared(strict, await observed({ ...USUAL, ...page }));
  expect(Object.fromEntries(lines.map((line) => [line.promise, line.observed]))).toMatchObject(expected);
});

test.concurrent("an ignored payload agrees only with a contract that says so", async () => {
  const seen = await observed({ header: "Idempotency-Key" });
  const line = ({ promise }: { promise: string }) => promise === "fingerprint";
  expect(compared(strict, seen).find(line)).toMatchObject({ observed: "none", agrees: false });
  expect(compared({ ...strict, fingerprint: "none" }, seen).find(line)?.agrees).toBe(true);
  expect(contracts.find(({ id }) => id === nearest(contracts, seen)[0]?.id)?.mismatch).toBe("undocumented");
});

test.concurrent("a response agrees with a contract by its body too", async () => {
  const seen = await observed(USUAL);
  const agrees = (value: string) =>
    compared({ ...strict, mismatch: [{ status: 422, pointer: "/code", value }] }, seen).find(
      ({ promise }) => promise === "mismatch",
    )?.agrees;
  expect([agrees("code-422"), agrees("other")]).toEqual([true, false]);
});

test("keys that are not UUIDs contradict only a contract that refuses them", () => {
  const seen = [{ promise: "key.format", value: "visible-ascii", seen: "" } as const];
  const agrees = (malformed: typeof strict.key.malformed) =>
    compared({ ...strict, key: { ...strict.key, format: "uuid", malformed } }, seen).every((line) => line.agrees);
  expect([agrees("undocumented"), agrees(strict.key.malformed)]).toEqual([true, false]);
});
