/** Sends keys that collide in a store that ignores case, truncates long keys, or compares only a prefix. */

import type { AttemptPlan, PlanContext, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt } from "../harness/operations/plan/attempts.ts";
import { bodyOf, keyOf, UNIQUE } from "../harness/operations/plan/keys.ts";

export default {
  id: "look-alike-keys",
  title: "Similar keys",
  requirement: "Keys that differ in case, in length, or in their last character are different keys",
  exercises: ["distinct-keys-stay-distinct", "acknowledged-effect-exists"],
  yield: 40,

  plan(context) {
    const { endpoints } = context;
    const withKey = (operation: string, key: string): AttemptPlan => ({
      ...attemptAt(context, endpoints[0].name, operation),
      key,
    });
    const attempts = similarKeys(context).map((key, index) => withKey(`similar-${index + 1}`, key));
    // Keys with a trailing space are not tested. Some web servers trim it and others do not, regardless of the
    // idempotency code.
    return [{ do: "send", attempts: [...attempts, ...attempts, ...unusualKeys(context)] }, { do: "observe" }];
  },
} satisfies Scenario;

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

/**
 * Two key lengths, because a service that refuses the longer keys may still truncate the shorter ones. Both leave room
 * for a prefix within a provider's limit of 255 characters.
 */
const LONG_KEYS = [64, 200];

/** Too long for the usual column of 255 characters. */
const OVERLONG_KEY = 300;

/**
 * Builds pairs of long keys that differ in their last character, if the contract sets no limit. The service may refuse
 * them, but must execute both if it accepts both. The bodies are equal, because a payload check would otherwise hide
 * the collision as a refusal. With `--url`, where no stored key can be read, one pair differs only in its punctuation,
 * and each key gets a retry: a key that the service accepts must protect its request.
 */
function unusualKeys(context: PlanContext): readonly AttemptPlan[] {
  const {
    contract,
    direct,
    endpoints: [{ name: endpoint, delivery }],
    callers: [caller],
  } = context;
  if (delivery !== null || contract.key.maxLength !== "undocumented" || contract.key.malformed !== "undocumented")
    return [];
  const pairOf = (name: string, malformed: "too-long" | "charset", keys: readonly string[]): AttemptPlan[] =>
    keys.map((key, index) => ({
      operation: `${name}-${index + 1}`,
      endpoint,
      caller,
      key,
      malformed,
      ...bodyOf(context, `${name}-1`),
    }));
  const longPair = (length: number): AttemptPlan[] => {
    const start = padded(`${length}-${UNIQUE}`, length - 1);
    return pairOf(`long-${length}`, "too-long", [`${start}1`, `${start}2`]);
  };
  const long = LONG_KEYS.flatMap(longPair);
  if (!direct) return long;
  const odd = pairOf("odd", "charset", [`${UNIQUE}:a.b/c+d=`, `${UNIQUE}.a:b+c/d=`]);
  const all = [...long, ...longPair(OVERLONG_KEY), ...odd];
  return [...all, ...all];
}

/** Pads a key so that it has `length` characters after the placeholder `UNIQUE` is replaced. */
function padded(unique: string, length: number): string {
  return unique.padEnd(length - UNIQUE_CHARACTERS + UNIQUE.length, "x");
}

/** The length of the text that `operation-names.ts` substitutes for `UNIQUE`. */
const UNIQUE_CHARACTERS = 12;

function ownKey({ contract }: PlanContext, name: string): string {
  return contract.key.format === "uuid" ? keyOf(name) : `${name}-${UNIQUE}`;
}
