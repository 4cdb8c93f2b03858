/**
 * Finds the published contract that a service fits best. It judges one history under each contract, with the usual
 * checks, and compares the results with those under `neutral`, which promises nothing.
 */

import { byRanks } from "../../../core/by-ranks.ts";
import { firstOfEach } from "../../../core/grouped.ts";
import { ietf07 } from "../../../model/contracts/ietf-07.ts";
import { contracts } from "../../../model/contracts/list.ts";
import { neutral } from "../../../model/contracts/neutral.ts";
import { weight } from "../../../model/judging/check.ts";
import type { Judgement } from "../../../model/judging/judgement.ts";
import type { Result, Violation } from "../../../model/run/invariant.ts";
import { FIT_CHECKS_MIN, FIT_DIFFERENCE_WEIGHT } from "../../../model/run/tolerances.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { HARM_IDS, type Harm } from "../../../model/target/harm.ts";
import { isNeutral } from "../../../model/target/harm-only.ts";
import { judgeQuietly } from "../judge.ts";
import { underContract } from "./under-contract.ts";

/** A violated check that does not harm a client. */
export interface Difference {
  readonly check: string;
  readonly failsRun: boolean;
  /** The first violation of the check. */
  readonly violation: Violation;
}

/** The service's results when its history is judged under one contract. */
export interface Standing {
  readonly contract: Contract;
  readonly result: Result;
  /** The checks that pass and that depend on a promise of the contract. */
  readonly kept: readonly string[];
  /** The violated checks that depend on a promise of the contract. */
  readonly differences: readonly Difference[];
  /** Harm that the run found, and that would not fail a run under this contract. */
  readonly overlooked: readonly Harm[];
}

export interface ContractFit {
  readonly harms: readonly Harm[];
  /** The harmless violations that occur under any contract, such as a server error. */
  readonly anyway: readonly Difference[];
  /** The result under the run's own contract. */
  readonly own: Standing;
  /** The best fitting contract, or null if none fits. */
  readonly best: Standing | null;
  readonly ietf: Standing;
  readonly neutral: Standing;
}

/** Ranks the published contracts. `own` is the contract that was used for `judgement`. */
export function contractFit(judgement: Judgement, own: Contract): ContractFit {
  const invariants = judgement.invariants.map(({ invariant }) => invariant);
  const judgeUnder = (contract: Contract): Judgement =>
    contract.id === own.id ? judgement : judgeQuietly(underContract(judgement.history, contract), invariants);
  const unpromised = judgeUnder(neutral);
  const harms = harmsIn(judgement);
  const anyway = differencesIn(unpromised, judgement);
  const needsPromise = (id: string, { mismatch }: Contract): boolean =>
    idsWith("skip", unpromised).includes(id) || (id === "no-replay-across-mismatch" && mismatch !== "undocumented");
  const standingOf = (contract: Contract, judged = judgeUnder(contract)): Standing => ({
    contract,
    result: judged.result,
    kept: idsWith("pass", judged).filter((id) => needsPromise(id, contract)),
    differences: differencesIn(judged, judgement).filter(({ check }) => !anyway.some((one) => one.check === check)),
    overlooked: harms.filter((harm) => !harmsIn(judged).includes(harm)),
  });
  const standings = contracts.filter((one) => headerOf(one) === headerOf(own)).map((one) => standingOf(one));
  const find = (contract: Contract): Standing =>
    standings.find((one) => one.contract.id === contract.id) ?? standingOf(contract);
  const fitting = standings.filter(fits);
  // A run without promises sends no missing or malformed key, so a contract has fewer checks to pass.
  const close = fitting.length === 0 && isNeutral(own) ? standings.filter(isClose) : fitting;
  const [best = null] = ignoresKeys(judgement) ? [] : close.toSorted(byFit);
  return { harms, anyway, own: find(own), best, ietf: find(ietf07), neutral: find(neutral) };
}

/** The violations that fail the run. */
function failuresIn({ scenarios }: Judgement): readonly Violation[] {
  const failed = scenarios.flatMap(({ checks }) => checks).filter((check) => weight(check) === "fail");
  return failed.flatMap(({ verdict }) => (verdict.result === "fail" ? verdict.violations : []));
}

/** Whether a plain retry got a new object. Such a service keeps no contract, whatever else it does right. */
function ignoresKeys(judgement: Judgement): boolean {
  const scenarios = judgement.scenarios.filter(({ history }) => history.scenario.id === "retry-after-answer");
  return failuresIn({ ...judgement, scenarios }).some(({ kind }) => kind === "several-results");
}

function harmsIn(judgement: Judgement): readonly Harm[] {
  return HARM_IDS.filter((harm) => failuresIn(judgement).some((violation) => violation.harm === harm));
}

function idsWith(wanted: Result, { invariants }: Judgement): readonly string[] {
  return invariants.filter(({ result }) => result === wanted).map(({ invariant }) => invariant.id);
}

/**
 * The violated checks. Skips keys that suffered harm, because harm also breaks promises such as an identical replay.
 */
function differencesIn(judged: Judgement, ofRun: Judgement): readonly Difference[] {
  const harmed = new Set(failuresIn(ofRun).flatMap(({ harm, key }) => (harm === undefined ? [] : [key])));
  const found = judged.scenarios
    .flatMap(({ checks }) => checks)
    .flatMap((check): Difference[] => {
      const violations = check.verdict.result === "fail" ? check.verdict.violations : [];
      const violation = violations.find(({ key }) => !harmed.has(key));
      const failsRun = check.level === "must" || (weight(check) === "fail" && violation?.harm !== undefined);
      return violation ? [{ check: check.invariant.id, failsRun, violation }] : [];
    });
  const worstFirst = found.toSorted((one, other) => Number(other.failsRun) - Number(one.failsRun));
  const ofChecks = firstOfEach(worstFirst, ({ check }) => check);
  // Several checks notice one other status of a replay. It is one difference.
  return firstOfEach(ofChecks, ({ check, violation: { expected, actual } }) =>
    /^\d{3}$/.test(actual) ? `${expected} ${actual}` : check,
  );
}

/** The header that carries the key, or null. A history can only be judged under contracts that use the same header. */
function headerOf({ key: { placement } }: Contract): string | null {
  return "header" in placement ? placement.header.toLowerCase() : null;
}

function fits({ kept, differences }: Standing): boolean {
  return kept.length >= FIT_CHECKS_MIN && kept.length > differences.length;
}

/** A service may ignore the key if a retry gets another body, or decides nothing. No contract is close to that. */
function isClose({ kept, result, differences }: Standing): boolean {
  const hasOtherBody = differences.some(({ violation }) => violation.kind === "other-body");
  return kept.length > 0 && result !== "inconclusive" && !hasOtherBody;
}

function byFit(one: Standing, other: Standing): number {
  return byRanks(distancesOf(one), distancesOf(other));
}

/** The sort criteria, most important first. In a tie, the order of the list of contracts decides. */
function distancesOf({ contract, result, kept, differences, overlooked }: Standing): readonly number[] {
  return [
    differences.filter(({ failsRun }) => failsRun).length,
    overlooked.length,
    Number(result === "inconclusive"),
    FIT_DIFFERENCE_WEIGHT * differences.length - kept.length,
    Number(!contract.id.startsWith("ietf-")),
  ];
}
