import { expect, test } from "vitest";
import { answer } from "../../../dev/testing/history-builder.ts";
import type { Target } from "../../../model/target/target.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import type { Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import { withMarkedOutcome, withOtherQuery } from "./learn-outcome.ts";
import { ENDPOINT, MARKER, operationOf, withField, withOperation } from "./request-fields.ts";

/** The service accepts everything, and its response shows only the parameter `channel`, inside a sentence. */
async function learn(query: string, remote: NonNullable<Target["remote"]> = { findsOutcome: true }) {
  const operations = { [ENDPOINT]: { request: { method: "POST", path: `/refunds?${query}`, body: {} } } };
  const file = { name: "refunds", urls: ["http://127.0.0.1:1"], operations };
  const target: Target = { ...parseTarget(file, ".", (mistakes) => expect.fail(JSON.stringify(mistakes))), remote };
  const paths: string[] = [];
  const send = async (one: Target) => {
    const { path } = operationOf(one).request;
    paths.push(path);
    const channel = new URLSearchParams(path.split("?")[1]).get("channel");
    return { attempt: { endpoint: ENDPOINT }, outcome: answer(201, { text: `sent by ${channel}` }) } as Sent;
  };
  const lesson = await withOtherQuery({ target } as Stage, target, send, await send(target));
  return { found: operationOf(lesson.target).query, tried: paths.slice(1) };
}

test("another amount replaces the amount in the query", async () => {
  expect(await learn("amount=500&payment=pay_1")).toEqual({
    found: "amount=501",
    tried: ["/refunds?payment=pay_1&amount=501"],
  });
});

test("a parameter counts only if it matters to the service", async () => {
  expect((await learn("trace=7&channel=web")).found).toBe("channel=web-2");
  expect((await learn("trace=7")).found).toBeUndefined();
});

test("ids, recipients, secrets, and switches stay, and so does everything with --outcome none", async () => {
  expect((await learn("order_id=1&account=2&api_key=3&dry_run=true")).tried).toEqual([]);
  expect((await learn("amount=500", {})).tried).toEqual([]);
});

test("the field of the marker becomes the outcome only if the user sends it, and no other field matters", () => {
  const operations = {
    [ENDPOINT]: { request: { method: "POST", path: "/agents", body: { name: "editor", size: 1 } } },
  };
  const file = { name: "agents", urls: ["http://127.0.0.1:1"], operations };
  const given = parseTarget(file, ".", (mistakes) => expect.fail(JSON.stringify(mistakes)));
  const outcomeOf = (target: Target, pointer: string) =>
    operationOf(withMarkedOutcome(target, withField(target, { pointer, value: MARKER }))).outcome;
  expect(outcomeOf(given, "/name")).toEqual(["/name"]);
  expect(outcomeOf(given, "/description")).toEqual([]);
  expect(outcomeOf(withOperation(given, { outcome: { "/size": 2 } }), "/name")).toEqual({ "/size": 2 });
});
