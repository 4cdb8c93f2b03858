/**
 * Checks that keys are random. With a clock or a counter, two machines can generate the same key, and one operation is
 * lost.
 */

import { grouped } from "../../../core/grouped.ts";
import { verdictOf } from "../../../model/run/invariant.ts";
import { JUDGED_KEYS_MAX } from "../../../model/run/tolerances.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";
import { weaknessOf } from "../key-pattern.ts";

const KEYS_SHOWN = 3;

export const keyIsUnguessable: ClientInvariant = {
  id: "key-is-unguessable",
  level: "must",
  needsWholeRun: true,
  statement: "Keys are random. They are not the time, a counter, or a constant.",
  check({ run, operations }) {
    const firsts = operations.flatMap(({ requests: [first], isResumed }) => (first.key && !isResumed ? first : []));
    // Counts each marker once. It is one operation even across several starts, so it correctly has one key.
    const byName = grouped(firsts, ({ id, route, reference, key }) => `${route} ${reference ?? id} ${key}`);
    const requests = [...byName.values()].map(([first]) => first).slice(0, JUDGED_KEYS_MAX);
    const routes = [...grouped(requests, ({ route }) => route).values()].filter(({ length }) => length > 1);
    if (routes.length === 0 && firsts.length > 1) {
      return {
        result: "inconclusive",
        reason: "the client showed only one key. Let each start make a new operation, with ${operation} as its marker",
      };
    }
    const violations = routes.flatMap((sent) => {
      const weakness = weaknessOf(
        sent.map(({ key, arrivedAt }) => ({ key: key ?? "", at: run.startedAtMs + arrivedAt / 1000 })),
      );
      const shown = sent.slice(0, KEYS_SHOWN);
      if (weakness === null) return [];
      return shownBy(shown, {
        kind: "guessable-key",
        message: `the keys of ${sent.length} operations ${weakness}`,
        expected: "random keys, such as UUIDs of version 4 or 7",
        actual: shown.map(({ key }) => key).join(", "),
        repair: "Make each key with a generator of random UUIDs.",
      });
    });
    return verdictOf(routes.flat().length, violations, "the client sent fewer than two keys");
  },
};
