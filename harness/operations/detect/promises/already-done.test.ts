import { expect, test } from "vitest";
import type { Responded } from "../../../model/target/operation.ts";
import { alreadyDoneAdvice } from "./already-done.ts";

function refusal(status: number, body: object | string): Responded {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return { kind: "responded", status, headers: {}, body: { text, bytes: text.length } };
}

const INVALID = refusal(400, { code: "rejected", reason: "amount is missing" });

test.each([
  ["its code", refusal(400, { code: "paid" }), '[{"status":400,"pointer":"/code","value":"paid"}]'],
  ["its sentence if errors share the code", refusal(400, { code: "rejected", reason: "is paid" }), '"value":"is paid"'],
  ["its plain text", refusal(400, "already paid\n"), '"value":"already paid"'],
  ["a status that no invalid request gets", refusal(409, {}), "statuses: [409]"],
  ["no status that an invalid request gets", refusal(400, { reason: "order 7 is paid" }), "give it an error code"],
])("the advice on a refused retry names %s", (_, response, words) => {
  expect(alreadyDoneAdvice(response, [400], INVALID)).toContain(words);
});
