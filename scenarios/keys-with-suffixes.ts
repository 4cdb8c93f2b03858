/**
 * A target may store a lock, the response, or a hash under the client's key plus a suffix. Then another key with that
 * suffix collides with those entries. The keys are sent in both orders, and all at once.
 */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { type KEY_FAMILIES, SUFFIX_WORDS } from "../harness/model/run/suffixed-keys.ts";
import { attemptAt } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { UNIQUE } from "../harness/operations/plan/keys.ts";
import { need } from "../harness/operations/plan/need.ts";
import { scaled } from "../harness/operations/plan/sizes.ts";

/** The suffixes to append to a key, most common first. */
const SUFFIXES = [
  ...SUFFIX_WORDS.map((word) => `:${word}`),
  ...["lock", "response", "result", "status"].map((word) => `-${word}`),
  ...[".lock", ".response", "_lock", "_response", "/lock"],
];

export default {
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
    const { endpoints } = context;
    const suffixes = context.isCoreOnly ? SUFFIXES.slice(0, scaled(context, SUFFIXES.length, 2)) : SUFFIXES;
    const withKey = (operation: string, key: string): AttemptPlan => ({
      ...attemptAt(context, endpoints[0].name, operation),
      key,
    });
    /** The plain key, and the same key with each suffix. */
    const family = (word: (typeof KEY_FAMILIES)[number]): readonly AttemptPlan[] =>
      ["", ...suffixes].map((suffix) => withKey(`${word}${suffix}`, `${word}-${UNIQUE}${suffix}`));
    const plainFirst = family("plain-first");
    const suffixFirst = family("suffix-first");
    const first = [...plainFirst.slice(0, 1), ...suffixFirst.slice(1)];
    const second = [...plainFirst.slice(1), ...suffixFirst.slice(0, 1)];
    const atOnce = family("at-once");
    return [
      { do: "persist", attempts: first },
      { do: "persist", attempts: second },
      { do: "persist", attempts: [...first, ...second] },
      { do: "burst", barrier: barrierOf(context, 0), mayMiss: true, attempts: atOnce },
      { do: "persist", attempts: atOnce },
    ];
  },
} satisfies Scenario;
