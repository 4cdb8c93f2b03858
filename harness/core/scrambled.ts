import { randomInt } from "node:crypto";

/**
 * Replaces each digit with another random digit, and each letter with another random letter of the same case. It uses
 * only 1-9 and a-f, so that hexadecimal text stays valid and no number gets a leading zero.
 */
export function scrambled(text: string): string {
  return text.replace(/[a-z\d]/gi, (one) => {
    const alphabet = /\d/.test(one) ? "123456789" : /[a-z]/.test(one) ? "abcdef" : "ABCDEF";
    const others = alphabet.replace(one, "");
    return others.charAt(randomInt(others.length));
  });
}
