import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import { Format1Upgrade } from "../../../../history/upgrade/format-1.ts";
import { lifetimeOf, signatureOf } from "../../../../model/target/signature.ts";
import { onceCompletedAlwaysCompleted } from "../../invariants/once-completed-always-completed.ts";

test.each([
  ["standard-webhooks", 600, "skip"],
  ["stripe", 600, "skip"],
  ["standard-webhooks", 0, "fail"],
  ["github", 600, "fail"],
] as const)(
  "in an older history, a 400 for a known message that %s signed %i s ago is a %s",
  (scheme, ageSeconds, result) => {
    const sketch = new HistorySketch().receiver().attempt({}, 0, 20).attempt({}, 30, 50, answer(400));
    const at = Date.parse(sketch.build().run.startedAt) / 1000 - ageSeconds;
    const headers = signatureOf({ scheme, secret: "secret" }, "key", "", at);
    const events = sketch.events().map((event) => {
      if (event.type !== "invoked") return event;
      return { ...event, attempt: { ...event.attempt, request: { ...event.attempt.request, headers } } };
    });
    const upgrade = new Format1Upgrade();
    expect(
      historyOf(events.map((event) => upgrade.event(event))).scenarios.map(onceCompletedAlwaysCompleted.check),
    ).toMatchObject([{ result }]);
  },
);

test.each([
  ["was signed ten minutes ago", 600_000, 20, "skip"],
  ["took longer than its signature is valid", 0, 4_500, "skip"],
  ["has a new signature", 0, 20, "fail"],
] as const)("a 400 for a known message of Paddle that %s is judged by the age", (_, signedMsAgo, ms, result) => {
  const sketch = new HistorySketch()
    .receiver()
    .attempt({}, 0, 20)
    .attempt({}, 30, 30 + ms, answer(400));
  const history = historyOf(
    sketch.events().map((event) => {
      if (event.type === "invoked") return { ...event, attempt: { ...event.attempt, signedMsAgo } };
      if (event.type !== "run") return event;
      const lifetime = lifetimeOf({ scheme: "paddle", secret: "secret" }, 300_000);
      const endpoints = Object.entries(event.run.endpoints).map(([name, one]) => [name, { ...one, ...lifetime }]);
      return { ...event, run: { ...event.run, endpoints: Object.fromEntries(endpoints) } };
    }),
  );
  expect(history.scenarios.map(onceCompletedAlwaysCompleted.check)).toMatchObject([{ result }]);
});
