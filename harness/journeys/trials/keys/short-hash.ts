/**
 * A service may know a key only by a short hash, so that two of some thousand keys collide. No trial can send that many.
 * So an experiment finds the stored values that depend on the key, and gives one key's rows the values of another.
 */

import { randomUUID } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import { FORMS } from "../../../model/run/route-identity.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { type Rename, renaming } from "../../play/service/renaming.ts";
import type { ChangedRow } from "../../play/state/checkpoint.ts";
import { storedFormsOf } from "../../record/stored-evidence.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { join } from "../journey-route.ts";
import { withFreshKey } from "./key-place.ts";
import { type KeyedRoute, type KeyPlay, playWithKey, type Screened } from "./key-play.ts";
import { isTakenForUsed, takesAnyKey } from "./odd-keys.ts";

/** Below this size, a million keys probably have a collision. */
const SAFE_BITS = 40;
/** PostgreSQL puts `\x` before bytes. */
const WORD = /\\x|-?[a-z\d]+/gi;

/** The words and numbers that a request has stored, in order, by table and column. */
type Words = ReadonlyMap<string, readonly string[]>;
type Pair = readonly [own: string, other: string];

export async function screenShortHash(route: KeyedRoute): Promise<readonly Screened[]> {
  if (!takesAnyKey(route)) return [];
  const [key, twin] = [randomUUID(), randomUUID()];
  const stored = async (play: KeyPlay, key: string): Promise<Words> =>
    wordsIn((await play.sendAndLook({ key })).hasRun ? play.rows : [], key);
  // The twin comes between the two plays of the key, so that no time is equal in just those two.
  const first = await playWithKey(route, (play) => stored(play, key));
  const ofTwin = await playWithKey(route, (play) => stored(play, twin));
  const toTwin = await playWithKey(route, async (play) => {
    const pairs = shortHashes([first, await stored(play, key)], ofTwin);
    if (pairs.length === 0) return undefined;
    const rename = renamingWords(pairs);
    await play.collide(rename);
    return (await isTakenForUsed(play, (one) => (one === play.key ? twin : one))) ? rename : undefined;
  });
  const plan = () => {
    const { request } = route;
    const member = (words: string, key: string) => ({
      ...copyOf(request, words, withFreshKey(request.request, route.key, key)),
      key,
    });
    const one = join(route, member("with a random key", key));
    const other = join(route, { ...member(FORMS.sameHash, twin), ...(toTwin && { collision: toTwin }) });
    return sequenceTrial("variation", [one, other], { expects: [[one, other]] });
  };
  return [{ isSuspect: toTwin !== undefined, plan }];
}

/** Replaces only whole words, because a part of a hash may be as short as one digit. */
export function renamingWords(pairs: readonly Pair[]): Rename {
  const names = new Map(pairs);
  return (text) => text.replace(WORD, (word) => names.get(word) ?? word);
}

/** Leaves out the key itself, and its usual long hashes. */
export function wordsIn(rows: readonly ChangedRow[], key: string): Words {
  const withoutKey = renaming(storedFormsOf(key).map((form) => [form, " "]));
  const words = rows
    .filter(({ table }) => !table.dependency)
    .flatMap(({ place, after = {} }) =>
      Object.entries(after).flatMap(([column, value]) =>
        (withoutKey(value ?? "").match(WORD) ?? []).map((word) => ({ site: `${place}.${column}`, word })),
      ),
    );
  return new Map([...grouped(words, ({ site }) => site)].map(([site, all]) => [site, all.map(({ word }) => word)]));
}

/** The short words that are equal in both plays of a key, and differ for another key. None if together they are long. */
export function shortHashes([first, second]: readonly [Words, Words], other: Words): readonly Pair[] {
  const pairs = [...first].flatMap(([site, words]) =>
    words.flatMap((word, at): readonly Pair[] => {
      const [again, theirs = ""] = [second.get(site)?.[at], other.get(site)?.[at]];
      const isOfKey = word === again && word !== theirs && words.length === other.get(site)?.length;
      return isOfKey ? [[word, theirs]] : [];
    }),
  );
  const short = [...new Map(pairs)].filter((pair) => bitsOf(pair) < SAFE_BITS);
  return short.reduce((sum, pair) => sum + bitsOf(pair), 0) < SAFE_BITS ? short : [];
}

/** The most information that such a word can hold. */
function bitsOf(pair: Pair): number {
  const digits = pair.map((word) => word.replace("-", ""));
  const fits = (alphabet: RegExp): boolean => digits.every((word) => alphabet.test(word));
  const base = fits(/^\d*$/) ? 10 : fits(/^[\da-f]*$/i) ? 16 : fits(/^[\da-z]*$/) ? 36 : 64;
  return Math.max(...digits.map(({ length }) => length)) * Math.log2(base);
}
