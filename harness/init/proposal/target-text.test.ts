import { expect, test } from "vitest";
import { parse } from "yaml";
import { valueAt } from "../../core/json.ts";
import type { Written } from "../../http/samples/sample.ts";
import { neutral } from "../../model/contracts/neutral.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { UNSEEN } from "../../operations/detect/promises/observation.ts";
import { withLongContract } from "../../target-file/target-file.ts";
import { withKeysAt } from "../operations/call-keys.ts";
import { untriedProposal } from "./propose.ts";
import { draftText, isUneditedDraft, targetText } from "./target-text.ts";

const candidate = givenCandidate(
  { method: "POST", path: "/orders", headers: {}, body: '{"note":"a","amount":1}' },
  null,
);
const given = { name: "shop", place: { urls: ["http://localhost:1"] }, caller: {} };

function completed(own: string): string {
  return targetText({ ...given, own: withLongContract(parse(own)) as Written }, untriedProposal([candidate]), own);
}

test("what was not seen is what the profile neutral says", () => {
  for (const [promise, value] of Object.entries(UNSEEN))
    expect(valueAt(neutral, `/${promise.replace(".", "/")}`), promise).toEqual(value);
});

test("a partial file keeps its lines and comments, and a second init adds nothing", () => {
  const text = completed(
    "# mine\ncallers: { ann: {} }\noperations:\n  orders: { request: { path: /orders }, success: [202] } # slow\ncontract: { replay: { body: current-state } }\n",
  );
  expect(text).toMatch(/# mine[\s\S]*# slow/);
  expect(parse(text)).toMatchObject({
    callers: { ann: {} },
    operations: { orders: { success: [202], request: { method: "POST", body: { note: "${operation}" } } } },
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

test("answers join the lists of a partial file, whose own choices stay, and an open question is a comment", () => {
  const own = "tables: { count: [fees], undecided: warn }\n";
  const choices = [{ when: "if it is a log", line: "tables.ignore: [a]" }];
  const open = [{ name: "a", harms: [], message: "a\nname: other", choices }];
  const tables = { count: ["usage"], ignore: ["visits"], open };
  const text = targetText({ ...given, own: parse(own) }, { ...untriedProposal([candidate]), tables }, own);
  expect(parse(text).tables).toEqual({ count: ["fees", "usage"], ignore: ["visits"], undecided: "warn" });
  expect(text).toContain("# ? a name: other\n#   if it is a log: tables.ignore: [a]\n");
});

test("only a draft without a line of the user may be replaced", () => {
  const draft = (own: string) => draftText(given, [], null, ["FIX: this"], own);
  expect([draft(""), `${draft("")}# mine\n`, draft("name: mine\n")].map(isUneditedDraft)).toEqual([true, false, false]);
});

test("an operation that is left out stays a comment with its reason, once, also in a partial file", () => {
  const leftOut = [
    { line: "POST /refunds", why: "it got 404", draft: { name: "refunds", sample: candidate.samples[0] } },
  ];
  const textOf = (own: string) => targetText(given, { ...untriedProposal([candidate]), leftOut }, own);
  const text = textOf(textOf("name: shop\n"));
  expect(text.match(/# left out POST \/refunds: it got 404\n# +operations:\n# +refunds:/g)).toHaveLength(1);
  expect(Object.keys(parse(text).operations)).toEqual(["orders"]);
  expect(draftText(given, [], null, [], "", leftOut)).toContain("# left out POST /refunds: it got 404");
});

test("a retry that was refused is a comment, and no promise about its body", () => {
  const seen = "a retry got 409";
  const contract = [{ promise: "replay.body", value: "current-state", seen, actual: "a refusal" }] as const;
  const text = targetText(given, { ...untriedProposal([candidate]), contract });
  expect(text).toContain(`# ${seen}`);
  expect(parse(text).contract).not.toHaveProperty("replay");
});

test("the guess that a provider honours keys has a line of its own, above the key", () => {
  const place = { ...given.place, dependencies: { bank: { respond: { "POST /*": { body: { id: "${id}" } } } } } };
  const text = targetText(withKeysAt({ ...given, place }, () => true).given, untriedProposal([candidate]));
  expect(text).toMatch(/^ +# a guess: .{0,80}\n +key: .*\n +keyConfirmed: false$/m);
});
