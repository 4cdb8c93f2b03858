/**
 * Turns expected and observed counts that span a load's windows into findings. `harmsOf` decides: harm in tallies that
 * are proof is a violation, and harm in other tallies is a question.
 */

import { type Account, harmsOf } from "../../model/judging/harm.ts";
import type { Tally } from "../../model/run/tally.ts";
import type { Harm } from "../../model/target/harm.ts";
import { acknowledgedEffectExists } from "../../operations/judge/invariants/acknowledged-effect-exists.ts";
import { atMostOneEffect } from "../../operations/judge/invariants/at-most-one-effect.ts";
import { oneDownstreamOperation } from "../../operations/judge/invariants/one-downstream-operation.ts";
import { totalsCountOnce } from "../../operations/judge/invariants/totals-count-once.ts";
import type { LoadViolation } from "../report/load-report.ts";
import { type Findings, NO_FINDINGS, NO_REQUESTS } from "./findings.ts";

export interface LoadAccount extends Account {
  readonly tallies: readonly [Tally];
  /** What the report shows if the account has harm. `count` is the number of affected operations. */
  readonly evidence: Pick<LoadViolation, "message" | "expected" | "actual" | "count" | "atMs">;
}

export interface Decision {
  readonly account: LoadAccount;
  readonly harm: Harm;
  /** If false, the account only raises a question. */
  readonly isProved: boolean;
}

/** The first account that proves harm, or else the first that raises a question. Undefined if all counts match. */
export function decisionOn(accounts: readonly LoadAccount[]): Decision | undefined {
  const found = accounts.flatMap((account) => {
    const [harm] = harmsOf({ ...account, tallies: account.tallies.map((one) => ({ ...one, isProof: true })) });
    return harm === undefined ? [] : { account, harm, isProved: harmsOf(account).includes(harm) };
  });
  return found.find(({ isProved }) => isProved) ?? found[0];
}

export function violationOf({ account: { tallies, evidence }, harm }: Decision): Findings {
  const [{ source, isMain }] = tallies;
  const [{ id, statement }, kind] =
    VIOLATED[harm === "twice" ? harm : "lost"][source === "call" ? source : isMain ? "main" : "part"];
  return {
    ...NO_FINDINGS,
    duplicated: harm === "twice" ? evidence.count : 0,
    violations: [{ invariant: id, statement, kind, harm, ...evidence, ...NO_REQUESTS }],
    violatedAtMs: [evidence.atMs],
  };
}

const VIOLATED = {
  twice: {
    main: [atMostOneEffect, "extra-effect"],
    part: [totalsCountOnce, "wrong-total"],
    call: [oneDownstreamOperation, "extra-call"],
  },
  lost: {
    main: [acknowledgedEffectExists, "missing-effect"],
    part: [totalsCountOnce, "wrong-total"],
    call: [acknowledgedEffectExists, "missing-call"],
  },
} as const;

/** `markers` are operations from windows that already passed, for which `effects` now returns at least two rows. */
export function retiredFindings(markers: readonly string[], atMs: number): Findings {
  const { length: count } = markers;
  const message = `${markers[0]} took effect again, long after its last request. With --keep-history, its requests stay in the folder windows`;
  const tally: Tally = {
    source: "query",
    site: "effects",
    least: 2 * count,
    most: Infinity,
    isProof: true,
    isMain: true,
  };
  const evidence = { message, expected: "at most 1 effect", actual: "several effects", count, atMs };
  const decision = decisionOn([{ told: "open", must: 0, may: count, accepted: 0, tallies: [tally], evidence }]);
  return decision === undefined ? NO_FINDINGS : violationOf(decision);
}
