import { expect, test } from "vitest";
import { clientSketch, LOST, type Sent, type SketchedRound } from "../../dev/testing/client-sketch.ts";
import { CLIENT_INVARIANT_IDS } from "../../model/client/client.ts";
import { clientInvariants } from "./invariants/list.ts";
import { judgeClient } from "./judge-client.ts";

const REPLAY: Sent = { hasEffect: false };
const REFUSED: Sent = { answer: "refusal", status: 422, hasEffect: false };
const OUTAGE: Sent = { answer: "error", status: 503, hasEffect: false };
const CONFLICT: Sent = { answer: "conflict", status: 409 };
const KILLED: Sent = { ...LOST, disturbance: "kill-after-effect" };

/** Returns the invariants with this result. Omits `key-is-unguessable`, because the test keys are short. */
function withResult(result: string, rounds: readonly SketchedRound[], usual?: number) {
  const { findings } = judgeClient(clientSketch(rounds, usual));
  const ids = findings.filter(({ verdict }) => verdict.result === result).map(({ invariant }) => invariant.id);
  return ids.filter((id) => id !== "key-is-unguessable");
}

test("a client file can name every invariant", () => {
  expect(clientInvariants.client.map(({ id }) => id)).toEqual(CLIENT_INVARIANT_IDS);
});

test.each<[string, SketchedRound[], number?]>([
  ["a retry with its key", [{ sent: [LOST, REPLAY] }]],
  ["two equal purchases", [{ sent: [LOST, REPLAY, { key: "b" }] }], 2],
  ["two equal purchases at the same time", [{ sent: [LOST, { key: "b" }, REPLAY] }], 2],
  ["an equal purchase after the first was given up", [{ sent: [LOST, { key: "b" }], told: "unknown" }], 2],
  ["another card after a refusal", [{ sent: [REFUSED, { key: "b", fingerprint: "other" }] }]],
  [
    "a new key after a kill without an effect",
    [
      {
        sent: [
          { ...KILLED, hasEffect: false },
          { key: "b", life: 1 },
        ],
      },
    ],
  ],
  [
    "an answered request that comes again after a kill",
    [{ sent: [{}, { ...KILLED, key: "b" }, { ...REPLAY, life: 1 }, { ...REPLAY, key: "b", life: 1 }] }],
    2,
  ],
  [
    "a start that finishes what the last one gave up",
    [{ sent: [OUTAGE], told: "error" }, { sent: [{}, { key: "b" }] }],
  ],
  ["one named operation in two starts", [{ sent: [{ reference: "r" }] }, { sent: [{ reference: "r" }] }]],
  ["a timeout that crosses the answer", [{ sent: [{}, REPLAY] }]],
  ["an error without a claim after a lost answer", [{ sent: [LOST], told: "error" }]],
  ["an unknown outcome after a conflict", [{ sent: [CONFLICT], told: "unknown" }]],
  ["a wait as long as Retry-After", [{ sent: [{ ...OUTAGE, retryAfterMs: 1000 }, {}] }]],
])("%s is no violation", (_, rounds, usual) => {
  expect([...withResult("fail", rounds, usual), ...withResult("inconclusive", rounds, usual)]).toEqual([]);
});

test.each<[string, string, SketchedRound[], number?]>([
  ["a retry without its key", "key-is-sent", [{ sent: [LOST, { key: null }] }]],
  ["a new key with a new body", "one-key-per-operation", [{ sent: [LOST, { key: "b", fingerprint: "other" }] }]],
  ["a new key among equal purchases", "one-key-per-operation", [{ sent: [LOST, { key: "b" }, { key: "c" }] }], 2],
  ["a second effect after a kill", "one-key-per-operation", [{ sent: [KILLED, { key: "b", life: 1 }] }]],
  [
    "a finished order under a new key after a kill",
    "one-key-per-operation",
    [
      {
        sent: [
          {},
          { ...KILLED, key: "b", fingerprint: "2" },
          { key: "c", life: 1 },
          { ...REPLAY, key: "b", fingerprint: "2", life: 1 },
        ],
      },
    ],
    2,
  ],
  [
    "a retry with a new reference",
    "one-key-per-operation",
    [
      {
        sent: [
          { ...LOST, reference: "1" },
          { key: "b", reference: "2", fingerprint: "2" },
        ],
      },
    ],
  ],
  ["one key in two starts", "one-operation-per-key", [{ sent: [{}] }, { sent: [{}] }]],
  [
    "a changed retry",
    "one-operation-per-key",
    [{ sent: [LOST, { ...REFUSED, fingerprint: "other" }], told: "failed" }],
  ],
  ["a success after a refusal", "outcome-is-told", [{ sent: [REFUSED] }]],
  ["a failure after a lost answer", "outcome-is-told", [{ sent: [LOST], told: "failed" }]],
  ["an error after a replay", "outcome-is-told", [{ sent: [LOST, REPLAY], told: "error" }]],
  ["a failure after a conflict", "in-progress-is-not-failure", [{ sent: [CONFLICT], told: "failed" }]],
  ["a refused request under a new key", "final-answers-are-final", [{ sent: [REFUSED, { key: "b" }] }]],
  ["a short wait", "retry-after-is-obeyed", [{ sent: [{ ...OUTAGE, retryAfterMs: 2000 }, {}] }]],
])("%s violates %s, and nothing else", (_, id, rounds, usual) => {
  expect(withResult("fail", rounds, usual)).toEqual([id]);
});

test("more keys than usual with different bodies are never a pass", () => {
  const sent = [LOST, { key: "b", fingerprint: "2" }, { key: "c", fingerprint: "3" }];
  expect(withResult("inconclusive", [{ sent }], 2)).toEqual(["one-key-per-operation"]);
});

test("a client that tells nothing is never a pass", () => {
  expect(withResult("inconclusive", [{ sent: [{}], told: null }])).toEqual(["outcome-is-told"]);
});

test.each<[string, string, string, Sent[]]>([
  ["a malformed key", "fail", "key-is-sent", [{ isMalformed: true }]],
  [
    "a corrected request under the key of a refusal",
    "pass",
    "one-operation-per-key",
    [REFUSED, { fingerprint: "other" }],
  ],
  [
    "an early retry after a restart",
    "skip",
    "retry-after-is-obeyed",
    [{ ...OUTAGE, retryAfterMs: 60_000 }, { life: 1 }],
  ],
  [
    "a refused request that comes again after a restart",
    "pass",
    "final-answers-are-final",
    [REFUSED, { ...REFUSED, life: 1 }],
  ],
  [
    "a retry that crosses a slow refusal",
    "pass",
    "final-answers-are-final",
    [{ ...REFUSED, disturbance: "slow" }, REFUSED],
  ],
])("%s is a %s of %s", (_, result, id, sent) => {
  expect(withResult(result, [{ sent }])).toContain(id);
});
