/** Scenarios in which the idempotency key is missing, malformed, or nearly equal to another key. */
import type { Seen } from "../../../model/run/key-checks.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { malformedKeys } from "../../../model/target/malformed-key.ts";
import { acceptsSecond } from "./key-experiments.ts";
import { withKey } from "./key-place.ts";
import { type KeyedRoute, playWithKey, type Sent } from "./key-play.ts";
import { gotAll, isDocumented, type KeyScenario } from "./key-scenario.ts";

const SUFFIXES = [":lock", ":response"];

/** Derives two similar idempotency keys from an ordinary one. */
type Pair = (key: string) => readonly [string, string];

export const missingKey: KeyScenario = {
  id: "missing-key",
  exercises: "missing-key-is-rejected",
  hasNoRepeat: true,
  isAlwaysShown: true,
  isPromised: ({ key }) => Array.isArray(key.missing),
  play: (route) => sentAlone(route, () => [{ key: null }]),
};

export const malformedKey: KeyScenario = {
  id: "malformed-keys",
  exercises: "malformed-key-is-rejected",
  hasNoRepeat: true,
  isPromised: ({ key }) => isDocumented(key.malformed),
  play: (route, contract) => sentAlone(route, (key) => malformedKeys(contract, `k-${key.slice(-8)}`)),
};

export const similarKeys: KeyScenario = {
  id: "look-alike-keys",
  exercises: "distinct-keys-stay-distinct",
  isPromised: ({ key }) => key.format !== "uuid" && (key.caseSensitive === true || isDocumented(key.maxLength)),
  play(route, contract) {
    const { caseSensitive, maxLength } = contract.key;
    const ofCase: Pair = (key) => [`${key.slice(-8)}-abc`, `${key.slice(-8)}-ABC`];
    const ofLength = (length: number): Pair => {
      return (key) => [`${key.slice(-8).padEnd(length - 1, "x")}1`, `${key.slice(-8).padEnd(length - 1, "x")}2`];
    };
    const pairs = [caseSensitive === true ? ofCase : [], maxLength === "undocumented" ? [] : ofLength(maxLength)];
    return sentInPairs(route, contract, pairs.flat());
  },
};

export const suffixedKeys: KeyScenario = {
  id: "keys-with-suffixes",
  exercises: "distinct-keys-stay-distinct",
  isPromised: ({ key }) => key.format !== "uuid" && isDocumented(key.malformed),
  play: (route, contract) =>
    sentInPairs(
      route,
      contract,
      SUFFIXES.map((suffix) => (key) => [key.slice(-8), key.slice(-8) + suffix]),
    ),
};

async function sentAlone(route: KeyedRoute, sentWith: (key: string) => readonly Sent[]): Promise<Seen> {
  const { request } = route.request;
  if (withKey(request, route.key, null) === request) return { notChecked: "its key cannot be changed alone" };
  return playWithKey(route, async (play) => {
    const all: string[] = [];
    for (const sent of sentWith(play.key)) all.push(await play.sendAndTell(sent));
    return gotAll(all);
  });
}

/**
 * Sends the same request under two similar keys.
 * The payloads are equal, so only the contract's replay marker can reveal a key collision.
 */
async function sentInPairs(route: KeyedRoute, { replay }: Contract, pairs: readonly Pair[]): Promise<Seen> {
  if (replay.marker === null)
    return { notChecked: "the contract has no `replay.marker`, which would show a collision" };
  if (!(await acceptsSecond(route))) return { notChecked: "the route refuses a second request with a new key" };
  const all: string[] = [];
  for (const pair of pairs) {
    const got = await playWithKey(route, async (play) => {
      const [one, other] = pair(play.key);
      return play.sendAndTell({ key: other }, await play.send({ key: one }));
    });
    all.push(got);
  }
  return gotAll(all);
}
