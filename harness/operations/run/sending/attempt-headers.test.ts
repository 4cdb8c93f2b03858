import { expect, test } from "vitest";
import { Failure } from "../../../core/fail.ts";
import { sessionsFor } from "../../../dev/testing/sessions.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { targetSchema } from "../../../model/target/target.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import { AttemptBuilder } from "./attempt-builder.ts";
import { AttemptHeaders, type SentAndRecorded } from "./attempt-headers.ts";
import { SentNames } from "./sent-names.ts";

const FILE = targetSchema.parse({
  name: "orders",
  urls: ["http://localhost"],
  callers: { alice: { headers: { "x-user": "phone-1" }, also: [{ headers: { "x-token": "laptop-1" } }] } },
  operations: { create: { request: { method: "POST", path: "/orders" }, success: [201] } },
});

function sentKey(key: string, placement: Contract["key"]["placement"]): string | undefined {
  const contract = { ...strict, key: { ...strict.key, placement } };
  const target = { file: FILE, contract, directory: "" };
  const headers = new AttemptHeaders(target, [], sessionsFor(target));
  const plan = { operation: "one", endpoint: "create", caller: "alice" };
  return headers.of({ plan, key, phases: [], hasBody: false }).sent["idempotency-key"];
}

test("a key that the contract wants in quotes is sent as a structured field, without the spaces around it", () => {
  const placement = { header: "Idempotency-Key", quoted: true };
  expect(sentKey("k-1", placement)).toBe('"k-1"');
  expect(sentKey("k-1 ", placement)).toBe('"k-1"');
  expect(sentKey("", placement)).toBe('""');
  expect(sentKey('a"b\\c', placement)).toBe('"a\\"b\\\\c"');
  expect(sentKey("k-1 ", { header: "Idempotency-Key" })).toBe("k-1 ");
});

test("a further credential replaces the caller's own, and the record names only the caller", () => {
  const { sent, recorded } = headersOf({ credential: 0 });
  expect(sent).toEqual({ "x-token": "laptop-1" });
  expect(recorded).toEqual({ "x-token": "[alice]" });
});

test("an internal header is sent with the value that the contract names, or else as true", () => {
  expect(headersOf({ forged: ["X-Replay: force", "X-Hit"] }).sent).toMatchObject({
    "x-replay": "force",
    "x-hit": "true",
  });
});

function headersOf(parts: Partial<AttemptPlan>): SentAndRecorded {
  const target = { file: FILE, contract: strict, directory: "" };
  const headers = new AttemptHeaders(target, [], sessionsFor(target));
  const plan = { operation: "one", endpoint: "create", caller: "alice", ...parts };
  return headers.of({ plan, key: null, phases: [], hasBody: false });
}

test("a header of an operation without a setup can use every value of its caller's setup", () => {
  const setup = { user: { request: { path: "/users" }, value: "/id", more: { token: { value: "/token" } } } };
  const request = { method: "POST", path: "/orders", headers: { authorization: "Bearer ${token}" } };
  const file = {
    name: "orders",
    urls: ["http://localhost"],
    callers: { alice: { setup } },
    operations: { create: { request } },
  };
  const target = parseTarget(file, ".", (mistakes) => new Failure("usage", JSON.stringify(mistakes)));
  const sessions = {
    setups: sessionsFor(target).setups,
    version: 0,
    headersOf: () => ({}),
    tokenFor: () => null,
    valuesOf: () => ({ token: "t-1" }),
  };
  const stage = { runId: "r", target, secrets: [], keys: new SentNames(), sessions, running: { urls: [] } };
  const built = new AttemptBuilder(stage, "one").build({ operation: "one", endpoint: "create", caller: "alice" });
  expect(built.request.headers["authorization"]).toBe("Bearer t-1");
});
