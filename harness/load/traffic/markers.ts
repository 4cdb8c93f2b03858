/**
 * The names of the operations of a load. A marker starts with the run and the window, so that a query can select the
 * effects of one window, and the harness needs no list of the operations that it sent.
 */

import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { OperationNames } from "../../runner/sending/operation-names.ts";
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

/** `key` is any key of the right form. The keys of the load differ from it in their first digits, as random ones do. */
export function namesOf(prefix: string, key: string, number: number): OperationNames {
  const digits = spreadDigits(number);
  return {
    operation: `${LOAD_SCENARIO}/${number}`,
    reference: prefix + digits,
    uuid: digits + key.slice(SPREAD_DIGITS),
  };
}
