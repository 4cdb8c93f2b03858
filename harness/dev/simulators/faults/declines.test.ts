import { describe, expect, test } from "vitest";
import { changesOf } from "./scripted-service.ts";
import { type Case, playPhase } from "./stand-in-route.ts";

describe("declines", () => {
  const PAY = "decline @call pay";
  const [wrong, keyed] = [{ review: { level: "failure" } }, { mock: { facts: { honoursKeys: true } } }];
  const two = { ...wrong, steps: "call b, call c", changes: "call b, call c sum" };
  const asked = (place: string) => `undecided: a decline of ${place}`;
  const rules = (required: string[], optional: string[] = []) => ({ facts: { callRules: { required, optional } } });
  const refusal = (changes: string) => ({
    play: { end: { responses: [{ reading: "refusal" }], changes: changesOf(changes) } },
  });
  test.for<Case>([
    ["the payment is declined", {}, [PAY]],
    ["a key in a field gets a decline too", { request: { onceBy: "field" } }, [PAY]],
    [
      "an amount shows a payment, but not in a mail",
      { steps: "call mail, call b", changes: "call mail total, call b total" },
      ["decline @call b"],
    ],
    [
      "a required booking counts as the payment",
      { steps: "call b", changes: "call b sum", ...rules(["b"]) },
      ["decline @call b"],
    ],
    ["the payment of a job is not declined", { steps: "job, call pay" }, []],
    ["an event gets no decline", { request: { onceBy: "event" } }, []],
    ["a contract may promise a stored decline", { contract: { stored: { declined: "stored" } } }, [`${PAY} isStrict`]],
    ["the target file may promise it too", { settings: { afterDecline: "stored" } }, [`${PAY} isStrict`]],
    [
      "a charge after a decline is a question",
      { ...refusal("call pay"), ...keyed },
      [PAY, "undecided: a retry after a decline is charged"],
    ],
    ["a decline that stays needs no question", { ...refusal(""), ...keyed }, [PAY]],
    [
      "each other call whose decline goes wrong is a question",
      { ...wrong, steps: "call pay, call b, call c" },
      [PAY, asked("b"), asked("c")],
    ],
    [
      "a required call gets a trial, and an optional one nothing",
      { ...wrong, steps: "call b, call c", ...rules(["b"], ["c"]) },
      ["decline @call b"],
    ],
    [
      "a message is declined only if it has an amount",
      { ...two, facts: { evidence: { messages: ["b", "c"] } } },
      [asked("c")],
    ],
    ["a wrong refusal counts only for a likely payment", { ...two, ...refusal("") }, [asked("c")]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("declines", { steps: "call receipt, call pay", ...sketch })).lines).toEqual(lines);
  });
});
