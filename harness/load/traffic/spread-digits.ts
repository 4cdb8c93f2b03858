/** Cheaply turns a counter into hexadecimal digits that look random. */

/** Multiplying by this odd number spreads counters evenly over 32 bits, like random ones, and never repeats one. */
export const SPREAD = 0x9e3779b1;

export const SPREAD_DIGITS = 8;

/** A lookup table for each byte, because `toString(16)` is slow for large numbers. */
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** The part of a key and of a marker that tells the operations of a load apart. */
export function spreadDigits(counter: number): string {
  const spread = Math.imul(counter, SPREAD);
  return `${HEX[spread >>> 24]}${HEX[(spread >>> 16) & 255]}${HEX[(spread >>> 8) & 255]}${HEX[spread & 255]}`;
}
