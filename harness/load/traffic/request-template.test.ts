import { expect, test } from "vitest";
import { sessionsFor } from "../../dev/testing/sessions.ts";
import { strict } from "../../model/contracts/strict.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { signatureOf } from "../../model/target/signature.ts";
import { targetSchema } from "../../model/target/target.ts";
import { AttemptBuilder } from "../../operations/run/sending/attempt-builder.ts";
import { SentNames } from "../../operations/run/sending/sent-names.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { RequestTemplate } from "./request-template.ts";

const RUN_ID = "ip00000000";
const REQUEST = {
  method: "POST",
  path: "/orders/${operation}",
  body: { amount: 1, reference: "${operation}", invoice: "${number}" },
};
const FILE = targetSchema.parse({
  name: "orders",
  urls: ["http://localhost"],
  callers: { alice: { headers: { authorization: "Bearer alice-secret" } } },
  operations: { create: { request: REQUEST, success: [201], outcome: ["/amount"] } },
});

const ONE: AttemptPlan = { operation: "first-1", endpoint: "create", caller: "alice", replica: 0 };
const WITHOUT_KEY: AttemptPlan = { ...ONE, key: null };
const CHANGED: AttemptPlan = { ...ONE, payload: { kind: "changed", field: "/amount" } };

test.each<[string, AttemptPlan, Contract["key"]["placement"]]>([
  ["with the key in a header", ONE, { header: "Idempotency-Key" }],
  ["with a quoted key", ONE, { header: "Idempotency-Key", quoted: true }],
  ["with the key in the body", ONE, { body: "/requestId" }],
  ["without a key", WITHOUT_KEY, { header: "Idempotency-Key" }],
  ["with another payload", CHANGED, { header: "Idempotency-Key" }],
])("an attempt %s that is filled in equals one that is built", (_, plan, placement) => {
  const contract = { ...strict, key: { ...strict.key, placement } };
  const target = { file: FILE, contract, directory: "" };
  const stage = {
    runId: RUN_ID,
    target,
    sessions: sessionsFor(target),
    secrets: ["Bearer alice-secret"],
    keys: new SentNames(),
    running: { urls: [new URL("http://localhost")] },
  };
  const builder = new AttemptBuilder(stage, "bench");
  const template = new RequestTemplate(builder.build(plan), builder.namesOf(plan.operation));
  const next = { ...plan, operation: "first-2" };
  const { attempt, request } = builder.build(next);
  const filled = template.fill(attempt.id, builder.namesOf(next.operation));
  expect(JSON.parse(filled.text) as Attempt).toEqual(attempt);
  expect(filled).toMatchObject({ id: attempt.id, replica: 0, key: attempt.key });
  expect(filled.request).toEqual({ ...request, headers: Object.entries(request.headers).flat() });
});

test("each delivery that is filled in has its own id in its headers, and a signature of its own body", () => {
  const sign = { scheme: "shopify", secret: "a shared secret" } as const;
  const headers = { "x-copy": "${message} ${operation}" };
  const paid = { webhook: "POST /hooks", id: { header: "X-Event-Id" }, headers, body: { of: "${message}" }, sign };
  const target = parseTarget({ name: "hooks", urls: FILE.urls, deliveries: { paid } }, ".", () => expect.fail());
  const parts = { runId: RUN_ID, target, sessions: sessionsFor(target), secrets: [], keys: new SentNames() };
  const builder = new AttemptBuilder({ ...parts, running: { urls: [new URL("http://localhost")] } }, "bench");
  const plan = { operation: "first", endpoint: "paid", caller: Object.keys(target.file.callers)[0] ?? "" };
  const names = builder.namesOf("second");
  const { request } = new RequestTemplate(builder.build(plan), builder.namesOf("first")).fill("bench#2", names);
  const body = JSON.stringify({ of: names.uuid });
  const expected = {
    "content-type": "application/json",
    "x-copy": `${names.uuid} ${names.reference}`,
    "x-event-id": names.uuid,
    ...signatureOf(sign, names.uuid, body, 0),
  };
  expect(request).toMatchObject({ body, headers: Object.entries(expected).flat() });
});
