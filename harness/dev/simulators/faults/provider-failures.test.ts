import { describe, expect, test } from "vitest";
import { changesOf, responseOf } from "./scripted-service.ts";
import { type Case, NO_KEY, playPhase } from "./stand-in-route.ts";

const steps = "insert a, call b, call c, job, call d";

describe("throttled calls", () => {
  const own = ["throttle @call b", "throttle @call c"];
  test.for<Case>([
    ["each call is throttled, with or without a key", NO_KEY, [...own, "throttle @call d"]],
    ["a shared job is spared", { triesJob: false }, [...own, "shared-job: throttle @call d"]],
    ["SMTP has no 429", { mock: { file: { preset: "smtp" } } }, []],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("throttled calls", { steps, ...sketch })).lines).toEqual(lines);
  });
});

describe("slow providers", () => {
  const held = (place: string) => `timeout @call ${place} holdsMs=6000`;
  const [b, c, d] = [held("b"), held("c"), held("d")];
  test.for<Case>([
    ["each call times out", {}, [b, c, d]],
    ["a shared job is spared", { triesJob: false }, [b, c, `shared-job: ${d}`]],
    ["a whole run waits longer", { steps: "call b", isQuick: false }, ["timeout @call b holdsMs=35000"]],
    [
      "a service that outwaits one call still gets the others",
      { play: { end: { hasOutwaitedProvider: true } } },
      [b, c, d, ...[b, c, d].map((one) => `longer-timeout: ${one}, for longer`)],
    ],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("slow providers", { steps, ...sketch })).lines).toEqual(lines);
  });
});

describe("disconnects", () => {
  test.for<Case>([
    ["the client leaves during each call of the request", {}, ["disconnect @call b", "disconnect @call c"]],
    [
      "it also leaves after the claim",
      { steps: "commit keys, select a, insert a, call b" },
      ["disconnect @call b", "disconnect @insert a"],
    ],
    [
      "the sender of an event leaves too",
      { steps: "commit keys, select a", request: { onceBy: "event" } },
      ["disconnect @select a"],
    ],
    [
      "a contract may forbid a blind call",
      { steps: "call b", contract: { levels: { "no-blind-reexecution": "must" } } },
      ["disconnect @call b isStrict"],
    ],
    ["a request without a key gets none", NO_KEY, []],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("disconnects", { steps, ...sketch })).lines).toEqual(lines);
  });
});

describe("jobs that give up", () => {
  const OUTAGE = "outage @call d";
  const dead = (isTold: boolean, changes = "call b") => ({
    play: { end: { deadJob: { isTold }, changes: changesOf(changes) } },
  });
  test.for<Case>([
    ["even a shared job meets an outage", { triesJob: false }, [OUTAGE]],
    [
      "a success for a dead job is a question",
      dead(false),
      [OUTAGE, "undecided: a retry gets a success for a job that has given up"],
    ],
    ["a client that is told needs no question", dead(true), [OUTAGE]],
    ["a call that was made after all needs none", dead(false, "call d"), [OUTAGE]],
    [
      "the answer `released` is checked",
      { ...dead(false), settings: { afterFailedJob: "released" } },
      [`${OUTAGE} isStrict`],
    ],
    ["only a 202 gets an outage", { request: { response: responseOf(201) } }, []],
    ["a call that may get lost gets none", { mock: { facts: { atMostOnce: true } } }, []],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("jobs that give up", { steps, ...sketch })).lines).toEqual(lines);
  });
});
