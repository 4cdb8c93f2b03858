import { expect, test, vi } from "vitest";
import { answer } from "../../../dev/testing/history-builder.ts";
import type { Target } from "../../../model/target/target.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import type { Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import { checkWithoutKey } from "./keyless-check.ts";

const operations = { request: { request: { method: "POST", path: "/a", body: {} } } };
const file = { name: "a", urls: ["http://127.0.0.1:1"], operations };
const target: Target = parseTarget(file, ".", (mistakes) => expect.fail(JSON.stringify(mistakes)));
const stage = { target } as Stage;
const sent = (status: number) => ({ attempt: { endpoint: "request" }, outcome: answer(status), place: "/a" }) as Sent;

test("a server error is blamed on the key only if the request succeeds without one", async () => {
  const send = vi.fn(async () => sent(201));
  await checkWithoutKey(stage, send, sent(400));
  await expect(checkWithoutKey(stage, send, sent(500))).rejects.toThrow("the idempotency key causes an error");
  expect(send.mock.calls).toEqual([[stage.target, "without-key", { key: null }]]);
  await expect(checkWithoutKey(stage, async () => sent(500), sent(500))).resolves.toBeUndefined();
});
