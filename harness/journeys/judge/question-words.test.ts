import { expect, test } from "vitest";
import { duringBaseline, duringTrial } from "./question-words.ts";

const [A, COPY] = ["POST /a", "POST /a with a new name and email"];
const fault = { id: "write-refused", member: A, place: "b" } as const;
const inTurn = (...sent: string[]) => ({ words: sent.join(", then "), sent });

test.each([
  [`${A} with its duplicate before the write to b`, [A, A], "before its write to b while a duplicate runs"],
  [
    `${A} with ${COPY} before the read of b`,
    [A, COPY],
    "before its read of b while a different request to that route runs",
  ],
  [`${A} with POST /c right after the commit of b`, [A, "POST /c"], "right after its commit of b while POST /c runs"],
])("a question says which request pauses in: %s", (words, sent, pause) => {
  expect(duringTrial({ words, sent })).toBe(`when ${A} pauses ${pause}`);
  expect(duringBaseline({ words, sent }, inTurn(...sent))).toBe("When the requests run in turn");
});

test("a question names the fault, and a retry only if there was one", () => {
  const trial = { words: `${A} with a refused commit of b`, sent: [A], fault };
  expect(duringTrial(trial)).toBe("when POST /a meets a refused commit of b");
  expect(duringTrial(trial, true)).toBe("when POST /a meets a refused commit of b, and the client retries");
  expect(duringBaseline(trial, inTurn(A))).toBe("Without the fault");
  expect(duringBaseline(trial, inTurn())).toBe("Without the request");
});

test("requests in turn keep their order, also if one is a copy", () => {
  expect(duringTrial(inTurn(COPY, A))).toBe(`after ${COPY}, then ${A}`);
  expect(duringBaseline(inTurn(COPY, A), inTurn(A, COPY))).toBe(`After ${A}, then ${COPY}`);
});
