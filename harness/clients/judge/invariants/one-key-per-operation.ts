/** Checks that a retry keeps its key, because the API treats a new key as a new operation. */
import { counted } from "../../../core/counted.ts";
import { type Violation, verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, responseText, shownBy } from "../client-invariant.ts";
import { type ClientOperation, effectsOf, retriesOf } from "../operations.ts";

const KEEP = "Make the key once, outside the retry loop. Interceptors and request hooks run again for each retry.";
const STORE =
  "The program must store the key before its first attempt, and use it again after a restart. No library does this for it: automatic keys live only in memory.";

export const oneKeyPerOperation: ClientInvariant = {
  id: "one-key-per-operation",
  level: "must",
  statement: "A request and all its retries have the same key, even after a restart.",
  check({ run, operations, unclear: [unclear] }) {
    const retried = operations.filter(({ requests }) => requests.filter(({ key }) => key).length > 1);
    const violations = retried.flatMap(changedKey);
    if (violations.length === 0 && unclear !== undefined) {
      const advice = run.namesOperations
        ? "An operation must keep its marker, also after a restart: use ${operation}"
        : "To tell retries from new operations, write `operation` into the client file";
      const reason =
        `in ${unclear.scenario} the client left an operation unfinished, and started ` +
        `more operations than usual. ${advice}`;
      return { result: "inconclusive", reason };
    }
    return verdictOf(retried.length, violations, "the client sent no retry with a key");
  },
};

function changedKey(operation: ClientOperation): readonly Violation[] {
  const effects = effectsOf(operation);
  const found = retriesOf(operation).find(([before, retry]) => {
    // A new key is allowed after a final refusal, and after a restart if it caused no second effect.
    const isExcused = before.answer === "refusal" || (before.life !== retry.life && effects < 2);
    return before.key && retry.key && before.key !== retry.key && !isExcused;
  });
  if (found === undefined) return [];
  const [before, retry] = found;
  const isRestart = before.life !== retry.life;
  return [
    shownBy(found, {
      kind: "new-key-for-retry",
      message: `after ${isRestart ? "SIGKILL and a restart" : responseText(before)}, the client sent the operation again with a new key`,
      expected: `the key ${before.key} again`,
      actual: `the key ${retry.key}${effects > 1 ? `, and ${counted(effects, "effect")}` : ""}`,
      ...(effects > 1 && { harm: "twice" }),
      repair: isRestart ? STORE : KEEP,
    }),
  ];
}
