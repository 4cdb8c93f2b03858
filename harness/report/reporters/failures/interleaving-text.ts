/** Names an interleaving, and says how many were run. */

import type { Report, ReportedViolation } from "../../report.ts";
import { isKeylessScenario } from "../../reported-action.ts";
import { counted } from "../counted.ts";

type Interleaving = NonNullable<ReportedViolation["order"]>;
export type Explored = NonNullable<Report["orders"]>[number];

const STARTS: Readonly<Record<Interleaving["start"], string>> = {
  fresh: "a fresh key",
  finished: "a finished key",
  orphaned: "a key whose first request was lost",
};

/** Such as `interleaving 2 of 23 (1 switch), failed 10 of 10 times`. */
export function interleavingTitle({ number, of, switches, start, again }: Interleaving, isKeyless = false): string {
  const which = `interleaving ${number}${of === undefined ? "" : ` of ${of}`}${isKeyless ? "" : ` from ${STARTS[start]}`}`;
  const times = again === undefined ? "" : `, failed ${again.failed} of ${again.times} times`;
  return `${which} (${counted(switches, "switch", "switches")})${times}`;
}

/** Such as `create-order, a fresh key`. */
export function caseText({ scenario, endpoint, start }: Explored): string {
  return isKeylessScenario(scenario) ? endpoint : `${endpoint}, ${STARTS[start]}`;
}

/** Such as `create-order, a fresh key: 26 of 26 interleavings`. */
export function scenariosRunText(explored: Explored): string {
  const { played, left, switches, reason } = explored;
  const name = caseText(explored);
  if (played === 0) return `${name}: no interleaving, because ${reason ?? "no time was left"}`;
  const warning = reason === undefined ? "" : ` (${reason})`;
  if (left === 0) return `${name}: ${played} of ${played} interleavings${warning}`;
  const whole =
    switches === null || switches < 1
      ? counted(played, "interleaving")
      : `all interleavings with at most ${counted(switches, "switch", "switches")}`;
  return `${name}: ${whole}; ${left} left${warning}`;
}
