/**
 * Generates unique values in the format of recorded ones. Random values would collide: eight hex digits do after about
 * 65,000 users.
 */
import { randomInt, randomUUID } from "node:crypto";
import { epochMsOf } from "../../model/text/dates.ts";
import { isUuid } from "../../model/text/ids.ts";

/** This many characters at the end of a word hold the counter. */
const COUNT_CHARACTERS = 8;
const LETTERS = "abcdefghijklmnopqrstuvwxyz";
const DIGITS = "0123456789";

/**
 * One counter for all values, so that two values of the same format never collide. Its random start avoids the values
 * of the recordings.
 */
let count = randomInt(10_000_000, 20_000_000);

/**
 * Generates replacements for a word that differed between the recordings. A word shorter than the counter becomes
 * longer.
 */
export function freshWord(word: string): () => string {
  if (isUuid(word)) return randomUUID;
  const kept = word.slice(0, -COUNT_CHARACTERS);
  return () => kept + String(++count);
}

/**
 * Generates replacements for a text that the test always sends. An e-mail address stays valid, and a name gets only
 * letters.
 */
export function freshText(text: string): () => string {
  if (isUuid(text) || /^\+?\d+$/.test(text)) return freshWord(text);
  const letters = /[a-z]/.test(text) ? LETTERS : LETTERS.toUpperCase();
  const alphabet = /\d(@|$)/.test(text) ? DIGITS : letters;
  const suffix = (): string =>
    [...(++count).toString(alphabet.length)].map((one) => alphabet[Number.parseInt(one, alphabet.length)]).join("");
  return () => text.replace(/@|\.[a-z]{2,4}$|$/, (end) => suffix() + end);
}

let lastMs = 0;

/**
 * Generates times with the same offset from now as the recorded one had. Millisecond values never repeat, because they
 * may serve as ids.
 */
export function freshTime(time: string, recordedAtMs: number): () => string {
  const aheadMs = epochMsOf(time) - Math.floor(recordedAtMs / 1000) * 1000;
  return () => {
    if (time.includes(":")) {
      const moved = new Date(Date.now() + aheadMs + epochMsOf(time.slice(0, 19)) - epochMsOf(time)).toISOString();
      return moved.slice(0, 19).replace("T", time.charAt(10)) + time.slice(19);
    }
    if (!/^\d{13}/.test(time)) return Math.floor((Date.now() + aheadMs) / 1000) + time.slice(10);
    lastMs = Math.max(lastMs + 1, Date.now());
    return lastMs + (Math.abs(aheadMs) > 60_000 ? aheadMs : 0) + time.slice(13);
  };
}
