import { expect, test } from "vitest";
import { contracts } from "../contracts/list.ts";
import { isFinal } from "../run/retry-policy.ts";
import type { Contract } from "./contract.ts";
import { meantStatus } from "./inner-error.ts";
import { readMeaning } from "./meaning.ts";
import { describe, type Responded } from "./operation.ts";

function response(document: unknown, status = 200): Responded {
  const text = JSON.stringify(document);
  return { kind: "responded", status, headers: {}, body: { text } } as Responded;
}

const failed = (error: object) => ({ data: null, errors: [{ message: "no", ...error }] });
const coded = (code: string) => failed({ extensions: { code } });
const nested = (result: object) => ({ data: { users: { __typename: "Users", create: { result, user: null } } } });
const rpc = (code: number) => ({ jsonrpc: "2.0", id: 1, error: { code, message: "no" } });

test.each([
  ["an internal error", coded("INTERNAL_SERVER_ERROR"), 500],
  ["a masked error", failed({ message: "Internal Server Error", extensions: { exception: {} } }), 500],
  ["a conflict", coded("CONFLICT"), 409],
  ["a status beside a vague code", failed({ extensions: { code: "INTERNAL_SERVER_ERROR", status: 409 } }), 409],
  ["a rate limit", coded("THROTTLED"), 429],
  ["a missing login", coded("UNAUTHENTICATED"), 401],
  ["an unknown code", coded("OUT_OF_STOCK"), 400],
  ["errors in a payload", { data: { pay: { order: null, errors: [{ code: "INVALID" }] } } }, 400],
  ["an error in place of a payload", { data: { pay: { errorCode: "ORDER_STATE_ERROR", message: "no" } } }, 400],
  ["a nested error object", nested({ succeeded: false, errorCode: 1, message: "no" }), 400],
  ["a nested success with a code", nested({ succeeded: true, errorCode: 200, message: "done" }), 200],
  ["a nested report with errors", nested({ rows: 5, errors: ["row 3"] }), 200],
  ["a nested result with a false flag and errors", nested({ seat: "A1", paid: false, printErrors: ["no ink"] }), 200],
  ["a nested result with a false flag and a code", nested({ paid: false, errorCode: 7, message: "pay later" }), 200],
  ["a nested error object with a true flag", nested({ isSuccess: false, canRetry: true, errors: ["busy"] }), 400],
  ["an internal error of JSON-RPC", rpc(-32603), 500],
  ["a business error of JSON-RPC", rpc(-32000), 400],
  ["a result of JSON-RPC", { jsonrpc: "2.0", id: 1, result: { error: "none" } }, 200],
  ["a result with an empty list of errors", { data: { pay: { ok: true, errors: [] } } }, 200],
  ["a result beside an error", { ...coded("INTERNAL"), data: { pay: { id: 1 } } }, 200],
  ["a partial result", { data: { pay: { order: { total: 1 }, userErrors: [{ code: "INVALID" }] } } }, 200],
  ["a record of a failure", { data: { payment: { id: 1, errorCode: "DECLINED", message: "no" } } }, 200],
])("%s inside a 200 is read as its status", (_, document, status) => {
  expect(meantStatus(response(document))).toBe(status);
});

test("an internal error inside a 200 is no refusal, and its client retries, as after a conflict", () => {
  const contract = contracts.find(({ id }) => id === "neutral") as Contract;
  const read = (code: string) => readMeaning(contract, { success: [200], invalidStatus: [400] }, response(coded(code)));
  expect(read("INTERNAL_SERVER_ERROR")).toMatchObject({ success: false, refused: false, error: true });
  expect(read("BAD_USER_INPUT")).toMatchObject({ success: false, refused: true, error: false });
  expect(isFinal(contract, response(coded("INTERNAL_SERVER_ERROR")))).toBe(false);
  expect(isFinal(contract, response(coded("CONFLICT")))).toBe(false);
  const waiting = { ...contract, inFlight: { ...contract.inFlight, answers: [{ status: 409 }] } };
  expect(isFinal(waiting, response(coded("CONFLICT")))).toBe(false);
  expect(isFinal(waiting, response(coded("BAD_USER_INPUT")))).toBe(true);
  expect(describe(response(coded("CONFLICT")))).toBe("200 with CONFLICT");
});
