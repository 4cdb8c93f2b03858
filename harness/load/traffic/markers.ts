/**
 * Generates the marker (unique value) and key of each operation in a load. A marker starts with the run id and the
 * window number, so a query can select one window's effects without a list of sent operations.
 */

import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { OperationNames } from "../../service/sending/built-attempt.ts";
import { SPREAD_DIGITS, spreadDigits } from "./spread-digits.ts";

const WINDOW_DIGITS = 8;

/** `w` is not a hexadecimal digit, so this prefix never matches the markers of the requests before the load. */
export function runPrefix(runId: string): string {
  return `${runId}-w`;
}

export function windowPrefix(runId: string, window: number): string {
  return runPrefix(runId) + String(window).padStart(WINDOW_DIGITS - 1, "0");
}

/** The number of the window whose operation has this marker. */
export function windowOf(runId: string, marker: string): number {
  const from = runPrefix(runId).length;
  return Number(marker.slice(from, from + WINDOW_DIGITS - 1));
}

/**
 * Builds the id, marker, and key of operation `number`. `key` is a sample key in the right format. Its first digits are
 * replaced, so that the keys are spread like random ones.
 */
export function namesOf(prefix: string, key: string, number: number): OperationNames {
  const digits = spreadDigits(number);
  return {
    operation: `${LOAD_SCENARIO}/${number}`,
    reference: prefix + digits,
    uuid: digits + key.slice(SPREAD_DIGITS),
  };
}
