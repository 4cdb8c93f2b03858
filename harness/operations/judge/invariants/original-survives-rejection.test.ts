import fc from "fast-check";
import { expect, test } from "vitest";
import { agreesWith, historiesWith, onOneKey, variedContract } from "../../../dev/testing/arbitrary-history.ts";
import { answer, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import {
  certainKeys,
  earliestSuccess,
  remembered,
  resultOf,
  sameRequest,
  sameResponse,
  statusOf,
  turnedAway,
} from "../../../dev/testing/naive-responses.ts";
import { originalSurvivesRejection } from "./original-survives-rejection.ts";

const check = (sketch: HistorySketch) => originalSurvivesRejection.check(sketch.build());
const other = { operation: "other", payload: { kind: "other" } } as const;
const first = answer(201, { id: 1 });
const rejected = () => new HistorySketch().attempt({}, 0, 20, first).attempt(other, 30, 40, answer(422));

test("an original that is lost after a rejection is a violation that names all three attempts", () => {
  const sketch = rejected().attempt(other, 41, 44, answer(422)).attempt({}, 50, 60, answer(422));
  expect(check(sketch)).toEqual({
    result: "fail",
    checked: 1,
    violations: [
      {
        kind: "other-response",
        message:
          "a1 (201) succeeded, a2 (422) was rejected with the same key, and then the retry a4 (422) got a different status than the original",
        expected: "201",
        actual: "422",
        key: "key",
        attempts: ["a1", "a2", "a4"],
      },
    ],
  });
});

test("a refusal with the status of a success is a rejection too, as in GraphQL", () => {
  const refused = answer(201, { data: null, errors: [{ message: "the key belongs to another request" }] });
  const sketch = (last: typeof first) =>
    new HistorySketch().attempt({}, 0, 20, first).attempt(other, 30, 40, refused).attempt({}, 50, 60, last);
  expect(check(sketch(first))).toMatchObject({ result: "pass", checked: 1 });
  expect(check(sketch(answer(422)))).toMatchObject({ result: "fail", violations: [{ attempts: ["a1", "a2", "a3"] }] });
});

test("if the contract promises no rejection of a different payload, none is expected", () => {
  const accepted = () =>
    new HistorySketch().attempt({}, 0, 20, first).attempt(other, 30, 40, first).attempt({}, 50, 60, first);
  expect(check(accepted())).toMatchObject({ result: "skip", excused: false });
  for (const silent of [{ fingerprint: "none" }, { mismatch: "undocumented" }] as const) {
    expect(check(accepted().contract(silent))).toMatchObject({ result: "skip", excused: true });
  }
});

test("a rejection that was over before the original was sent has met nothing that it could change", () => {
  const early = new HistorySketch()
    .attempt({}, 0, 10, answer(409))
    .attempt({}, 20, 30, first)
    .attempt({}, 50, 60, answer(201, { id: 2 }));
  expect(check(early).result).toBe("skip");
});

test("a replay with the status of an error is no rejection", () => {
  const replayed = new HistorySketch()
    .contract({ replay: { body: "verbatim", statuses: [409], headers: [], marker: null } })
    .attempt({}, 0, 20, first)
    .attempt({}, 30, 40, answer(409, { id: 1 }))
    .attempt({}, 50, 60, answer(409, { id: 2 }));
  expect(check(replayed).result).toBe("skip");
});

test("another body after a rejection is a violation", () => {
  expect(check(rejected().attempt({}, 50, 60, answer(201, { id: 2 })))).toMatchObject({
    violations: [{ expected: '{"id":1}', actual: '{"id":2}' }],
  });
});

test("the rejection may be a conflict, and may have come before the success was received", () => {
  const sketch = new HistorySketch().attempt({}, 0, 20, first).attempt({}, 5, 10, answer(409));
  expect(check(sketch.attempt({}, 30, 40, answer(409))).result).toBe("fail");
});

test("the original with its response is right, whatever its headers", () => {
  const sketch = rejected().attempt({}, 50, 60, answer(201, { id: 1 }, { "idempotency-replayed": "true" }));
  expect(check(sketch)).toEqual({ result: "pass", checked: 1 });
});

test("another payload is not the original, and what overlaps or precedes the rejection is not after it", () => {
  expect(check(rejected().attempt(other, 50, 60, answer(422))).result).toBe("skip");
  expect(check(rejected().attempt({}, 40, 60, answer(409))).result).toBe("skip");
  const error = new HistorySketch().attempt({}, 0, 20, first).attempt(other, 30, 40, answer(500));
  expect(check(error.attempt({}, 50, 60, answer(422))).result).toBe("skip");
  const before = new HistorySketch().attempt({}, 0, 20, first).attempt({}, 21, 25, answer(400));
  expect(check(before).result).toBe("skip");
});

test("server errors, silence, rate limits and requests that were to fail are not judged", () => {
  const sketch = rejected()
    .attempt({}, 50, 60, answer(500))
    .attempt({}, 50, 60, lost)
    .attempt({}, 50, 60, answer(429))
    .attempt({ condition: "fails" }, 50, 60, answer(422));
  expect(check(sketch)).toMatchObject({ result: "skip", excused: false });
});

test("after retention, and without a success, nothing has to survive", () => {
  expect(check(rejected().contract({ retentionMs: 45 }).attempt({}, 50, 60, answer(422))).result).toBe("skip");
  const none = new HistorySketch().attempt(other, 0, 20, answer(400)).attempt({}, 30, 40, answer(422));
  expect(check(none).result).toBe("skip");
});

test("agrees with a brute-force checker", () => {
  const histories = fc.oneof(
    historiesWith({ contract: variedContract, ...onOneKey }),
    historiesWith({ contract: variedContract }),
  );
  agreesWith(
    originalSurvivesRejection,
    (history) => {
      const { contract } = history;
      let checked = 0;
      let violated = 0;
      for (const all of certainKeys(history)) {
        const attempts = remembered(contract, all);
        const owner = earliestSuccess(attempts);
        if (owner === undefined) continue;
        for (const original of attempts) {
          const status = statusOf(original);
          if (status === 0 || status >= 500 || turnedAway(contract, original)) continue;
          if (original.attempt.condition === "fails" || !sameRequest(contract, owner, original)) continue;
          const isAfterRejection = attempts.some(
            (one) =>
              statusOf(one) >= 400 &&
              statusOf(one) < 500 &&
              one.completedAt >= owner.invokedAt &&
              one.completedAt < original.invokedAt,
          );
          if (!isAfterRejection || owner.completedAt >= original.invokedAt) continue;
          checked += 1;
          if (!sameResponse(contract, owner, original)) violated += 1;
        }
      }
      return resultOf(checked, violated);
    },
    4_000,
    histories,
  );
});
