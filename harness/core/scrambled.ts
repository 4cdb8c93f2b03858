import { randomInt } from "node:crypto";

/**
 * Replaces each digit and letter with a random one of the same kind. Hex stays hex, and no number gets a leading zero.
 */
export function scrambled(text: string): string {
  return text.replace(/[a-z\d]/gi, (one) => {
    const alphabet = /\d/.test(one) ? "123456789" : /[a-z]/.test(one) ? "abcdef" : "ABCDEF";
    const others = alphabet.replace(one, "");
    return others.charAt(randomInt(others.length));
  });
}
