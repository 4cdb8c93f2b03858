import { expect, test } from "vitest";
import { parse } from "yaml";
import type { Written } from "../../http/samples/sample.ts";
import { withLongContract } from "../../target-file/target-file.ts";
import { withKeysAt } from "./call-keys.ts";
import { contractOf } from "./proposal.ts";
import { draftText, isUneditedDraft, operationsText } from "./target-text.ts";

const given = { name: "shop", place: { urls: ["http://localhost:1"] }, caller: {} };
const SEEN = { on: undefined, untested: [] };
const SECTIONS = {
  operations: { refunds: { request: { method: "POST", path: "/refunds" } } },
};

function completed(own: string): string {
  const known = { ...given, own: withLongContract(parse(own)) as Written };
  const contract = contractOf(known, { header: "Idempotency-Key" });
  return operationsText(known, { ...SECTIONS, contract }, [], SEEN, own);
}

test("a partial file keeps its lines and comments, and a second init adds nothing", () => {
  const text = completed(
    "# mine\ncallers: { ann: {} }\noperations:\n  orders: { request: { path: /orders }, success: [202] } # slow\ncontract: { replay: { body: current-state } }\n",
  );
  expect(text).toMatch(/# mine[\s\S]*# slow/);
  expect(parse(text)).toMatchObject({
    callers: { ann: {} },
    operations: { orders: { success: [202], request: { path: "/orders" } }, ...SECTIONS.operations },
    contract: { extends: "neutral", replay: { body: "current-state" } },
  });
  expect(completed(text)).toBe(text);
});

test("what was seen does not replace the promises of a profile that the user chose", () => {
  for (const own of ["contract: { extends: strict }\n", "contract: strict\n"]) {
    const key = { placement: { header: "Idempotency-Key" } };
    expect(parse(completed(own)).contract).toEqual({ extends: "strict", key });
  }
});

test("only a draft without a line of the user may be replaced", () => {
  const draft = (own: string) => draftText(given, ["FIX: this"], own);
  expect([draft(""), `${draft("")}# mine\n`, draft("name: mine\n")].map(isUneditedDraft)).toEqual([true, false, false]);
});

test("the guess that a provider honours keys has a line of its own, above the key", () => {
  const place = { ...given.place, dependencies: { bank: { respond: { "POST /*": { body: { id: "${id}" } } } } } };
  const text = operationsText(withKeysAt({ ...given, place }, () => true).given, SECTIONS, [], SEEN);
  expect(text).toMatch(/^ +# a guess: .{0,80}\n +key: .*\n +keyConfirmed: false$/m);
});
