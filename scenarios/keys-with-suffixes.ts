/**
 * A target may store a lock, the response, or a hash under the client's key plus a suffix. Then another key with that
 * suffix collides with those entries. The keys are sent in both orders, and all at once.
 */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { barrierOf } from "../harness/plan/bursts.ts";
import { UNIQUE } from "../harness/plan/keys.ts";
import { need } from "../harness/plan/need.ts";
import { scaled } from "../harness/plan/sizes.ts";

/** The most common ones come first. */
const SUFFIXES = [
  ...["lock", "response", "result", "status", "body", "headers", "fingerprint", "hash", "meta", "data", "request"].map(
    (word) => `:${word}`,
  ),
  ...["lock", "response", "result", "status"].map((word) => `-${word}`),
  ...[".lock", ".response", "_lock", "_response", "/lock"],
];

const scenario: Scenario = {
  id: "keys-with-suffixes",
  title: "Keys with suffixes such as :lock",
  requirement: "A key such as abc:lock does not collide with the key abc",
  exercises: ["distinct-keys-stay-distinct", "duplicates-cause-no-server-error", "every-key-resolves"],
  yield: 14,
  needs: [
    need(
      "a `contract.key.format` other than `uuid`",
      ({ contract }) => contract.key.format !== "uuid",
      "keys are UUIDs, which have no suffix (contract.key.format)",
      "no-suffix",
    ),
  ],

  plan(context) {
    const { endpoints, callers } = context;
    const suffixes = context.isCoreOnly ? SUFFIXES.slice(0, scaled(context, SUFFIXES.length, 2)) : SUFFIXES;
    const withKey = (operation: string, key: string): AttemptPlan => ({
      operation,
      endpoint: endpoints[0].name,
      caller: callers[0],
      key,
    });
    /** One pair of keys for each suffix: the plain key, and the same with the suffix. */
    const pairs = (word: string): readonly (readonly [AttemptPlan, AttemptPlan])[] =>
      suffixes.map((suffix, index) => {
        const key = `${word}${index + 1}-${UNIQUE}`;
        return [withKey(`${word}-${index + 1}`, key), withKey(`${word}-${index + 1}${suffix}`, `${key}${suffix}`)];
      });
    const plainFirst = pairs("plain-first");
    const suffixFirst = pairs("suffix-first");
    const first = [...plainFirst.map(([plain]) => plain), ...suffixFirst.map(([, suffixed]) => suffixed)];
    const second = [...plainFirst.map(([, suffixed]) => suffixed), ...suffixFirst.map(([plain]) => plain)];
    const key = `at-once-${UNIQUE}`;
    const atOnce = ["", ...suffixes].map((suffix) => withKey(`at-once${suffix}`, `${key}${suffix}`));
    return [
      { do: "persist", attempts: first },
      { do: "persist", attempts: second },
      { do: "persist", attempts: [...first, ...second] },
      { do: "burst", barrier: barrierOf(context, 0), mayMiss: true, attempts: atOnce },
      { do: "persist", attempts: atOnce },
    ];
  },
};

export default scenario;
