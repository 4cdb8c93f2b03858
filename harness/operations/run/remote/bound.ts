/**
 * The upper limit for the requests of a run with `--url`. It is computed before the first request, and the meter
 * enforces it.
 */

import type { Remote } from "../../../model/target/remote.ts";
import type { Bound } from "./meter.ts";

/** Extra requests for calibration, retries, repeated bursts, and the trials that minimise a failure. */
const RESERVE = { factor: 1.5, requests: 300 };
/**
 * The allowance for page reads. `least` covers the search for the end of a long list. Each new object makes later reads
 * longer.
 */
const PAGES = { least: 400, perObject: 0.5 };

/** Computes the request limits. `planned` is the number of requests in the scenarios' plans. */
export function boundOf({ objectsMax, list }: Remote, planned: number): Bound {
  const writes = objectsMax ?? 100 * Math.ceil((RESERVE.factor * planned + RESERVE.requests) / 100);
  return { writes, reads: list === undefined ? 0 : PAGES.least + Math.ceil(PAGES.perObject * writes) };
}

export function boundText({ writes, reads }: Bound): string {
  const parts = reads === 0 ? "" : ` (${writes} that write, ${reads} that read the list)`;
  return `at most ${writes + reads} requests${parts}, and at most ${writes} new objects`;
}
