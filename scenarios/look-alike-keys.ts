/** Keys that a careless store confuses, because it ignores case, cuts long keys, or compares only their beginning. */

import type { AttemptPlan, PlanContext, Scenario } from "../harness/model/run/scenario.ts";
import { bodyOf, keyOf, UNIQUE } from "../harness/plan/keys.ts";

const scenario: Scenario = {
  id: "look-alike-keys",
  title: "Similar keys",
  requirement: "Keys that differ in case, in length, or in their last character are different keys",
  exercises: ["distinct-keys-stay-distinct", "acknowledged-effect-exists"],
  yield: 40,

  plan(context) {
    const { endpoints, callers } = context;
    const withKey = (operation: string, key: string): AttemptPlan => ({
      operation,
      endpoint: endpoints[0].name,
      caller: callers[0],
      key,
    });
    const attempts = similarKeys(context).map((key, index) => withKey(`similar-${index + 1}`, key));
    // No key ends in a space: some web servers keep it and some cut it, which says nothing about the idempotency layer.
    return [{ do: "send", attempts: [...attempts, ...attempts, ...longKeys(context)] }, { do: "observe" }];
  },
};

function similarKeys(context: PlanContext): readonly string[] {
  const { format, maxLength, caseSensitive } = context.contract.key;
  if (format === "uuid") return [keyOf("a"), keyOf("b")];
  const unique = ownKey(context, "a");
  const longest = maxLength === "undocumented" ? 64 : maxLength;
  const long = padded(unique, longest - 1);
  return [
    `${unique}-abc`,
    ...(caseSensitive === true ? [`${unique}-ABC`, `${unique}-Abc`] : []),
    `${unique}-abc0`,
    `${unique}-ab`,
    `${long}1`,
    `${long}2`,
  ];
}

/** A service that refuses the longer keys may still cut the shorter ones. A provider takes 255 characters, with a prefix. */
const LONG_KEYS = [64, 200];

/**
 * Where the contract is silent, the target may refuse a long key in any way. But if it accepts two, it must execute both.
 * Their bodies are equal, because a fingerprint would otherwise turn the collision into a refusal.
 */
function longKeys(context: PlanContext): readonly AttemptPlan[] {
  const {
    contract,
    endpoints: [{ name: endpoint, delivery }],
    callers: [caller],
  } = context;
  if (delivery !== null || contract.key.maxLength !== "undocumented" || contract.key.malformed !== "undocumented")
    return [];
  return LONG_KEYS.flatMap((length) =>
    [1, 2].map((last) => ({
      operation: `long-${length}-${last}`,
      endpoint,
      caller,
      key: `${padded(`${length}-${UNIQUE}`, length - 1)}${last}`,
      malformed: "too-long" as const,
      ...bodyOf(context, `long-${length}-1`),
    })),
  );
}

/** `UNIQUE` is a placeholder with another length than the text that replaces it. */
function padded(unique: string, length: number): string {
  return unique.padEnd(length - UNIQUE_CHARACTERS + UNIQUE.length, "x");
}

/** `runner/sending/operation-names.ts` makes texts of this length. */
const UNIQUE_CHARACTERS = 12;

function ownKey({ contract }: PlanContext, name: string): string {
  return contract.key.format === "uuid" ? keyOf(name) : `${name}-${UNIQUE}`;
}

export default scenario;
