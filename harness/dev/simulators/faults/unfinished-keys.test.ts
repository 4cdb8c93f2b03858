import { expect, test } from "vitest";
import { changesOf, stepsOf } from "./scripted-service.ts";
import { playPhase, type Sketch } from "./stand-in-route.ts";

const STAGES = "insert keys, commit keys, call bank, call mail, update orders, commit orders";
const [AT_ONCE, AFTER_LEASE] = ["other requests with an unfinished key", "other requests after a lease"];

/** The service reads the field `cents`. `inTurn` and `inTrial` are what another value gets with a used key. */
async function linesOf(title: string, inTurn: string, inTrial: string, sketch: Sketch = {}) {
  const { steps = STAGES } = sketch;
  const responses = [{ reading: "success" }, { reading: inTurn }];
  const baseline = { points: stepsOf(steps), trial: { end: { changes: changesOf(steps), responses } } };
  const { lines } = await playPhase(title, {
    steps,
    serve: () => "202 insert orders",
    request: { request: { method: "POST", path: "/a", headers: {}, body: '{"cents":5}' } },
    baselines: { of: async () => baseline },
    play: { end: { responses: [{ member: "B", reading: inTrial }] } },
    ...sketch,
  });
  return lines.map((line) =>
    line
      .replace(/AA with another cents| pauseMs.*| > .*/g, "")
      .replace(/ +/g, " ")
      .trim(),
  );
}

test("middle-stage, like-payload: if another payload gets the key, --quick also plays the last stage", async () => {
  expect(await linesOf(AFTER_LEASE, "refusal", "success")).toEqual([
    "@call bank",
    "@update orders",
    "like-payload: another route with the key of an unfinished request",
    "middle-stage: @call mail",
  ]);
});

test("kept-key: --quick ends at the first refusal, and a whole run plays each stage", async () => {
  const lines = await linesOf(AFTER_LEASE, "refusal", "refusal");
  expect(lines.filter((one) => !one.startsWith("like"))).toEqual([
    "@call bank",
    "kept-key: @call mail",
    "kept-key: @update orders",
  ]);
  expect(await linesOf(AFTER_LEASE, "refusal", "refusal", { isQuick: false })).toHaveLength(3);
});

test("failed-race: another payload meets the running request, unless a duplicate has already failed there", async () => {
  const steps = "insert orders, commit orders";
  expect(await linesOf(AT_ONCE, "refusal", "refusal", { steps })).toContain("@insert orders");
  const lines = await linesOf(AT_ONCE, "refusal", "refusal", { steps, failed: "duplicate-race" });
  expect(lines).toContain("failed-race: @insert orders");
});

test("no-second-request: a payload that a finished key accepts is not crossed", async () => {
  expect(await linesOf(AT_ONCE, "success", "success")).toEqual([
    "no-second-request: another request with the key of an unfinished one",
  ]);
});

test("no-own-timeout: a service that outwaits its paused request gets no trial", async () => {
  expect(await linesOf("timeouts of the service", "success", "success")).toEqual([
    "no-own-timeout: AA @call bank timesOutWithinMs=6000",
  ]);
});
