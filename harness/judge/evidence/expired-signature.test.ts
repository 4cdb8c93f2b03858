import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../dev/testing/history-builder.ts";
import { signatureOf } from "../../model/target/delivery.ts";
import { historyOf } from "../../recording/history-builder.ts";
import { onceCompletedAlwaysCompleted } from "../invariants/once-completed-always-completed.ts";

test.each([
  ["standard-webhooks", 600, "skip"],
  ["stripe", 600, "skip"],
  ["standard-webhooks", 0, "fail"],
  ["github", 600, "fail"],
] as const)("a 400 for a known message that %s signed %i s ago is a %s", (scheme, ageSeconds, result) => {
  const sketch = new HistorySketch().receiver().attempt({}, 0, 20).attempt({}, 30, 50, answer(400));
  const at = Date.parse(sketch.build().run.startedAt) / 1000 - ageSeconds;
  const headers = signatureOf({ scheme, secret: "secret" }, "key", "", at);
  const events = sketch.events().map((event) => {
    if (event.type !== "invoked") return event;
    return { ...event, attempt: { ...event.attempt, request: { ...event.attempt.request, headers } } };
  });
  expect(historyOf(events).scenarios.map(onceCompletedAlwaysCompleted.check)).toMatchObject([{ result }]);
});
