/**
 * Describes which contract fits the service: harm, the promises that the run assumed, and the contract to choose. Every
 * format prints these rows.
 */

import { truncated } from "../../core/truncated.ts";
import { partsOfContractId } from "../../model/target/contract.ts";
import { HARMS, type Harm } from "../../model/target/harm.ts";
import { noneFound, notCovered } from "../not-covered.ts";
import type { Report } from "../report.ts";
import type { ReportedDifference, ReportedFit, ReportedStanding } from "../reported-fit.ts";
import { counted } from "./counted.ts";
import type { ToldCause } from "./failures/told-causes.ts";
import { isResponsesOnly } from "./watched-text.ts";

export interface FitRow {
  readonly label: string;
  readonly text: string;
  readonly details: readonly string[];
}

/** Returns the flag or the line that names a contract. */
type Choice = (id: string) => string;

const NO_PROMISES = { label: "promises", text: "you named no contract, so the run judged only harm", details: [] };

export const FIT_TITLE = "Which contract fits";

/** The length at which expected and actual values are truncated, because they may contain a long response body. */
const VALUE_CHARACTERS_MAX = 90;

const MAY_IGNORE_KEYS =
  "not decided: a retry gets another response, so it may run again. Check that the service reads the header Idempotency-Key";

const OUTCOMES = { pass: "pass", fail: "fail", inconclusive: "are inconclusive", skip: "prove nothing" };

export function fitRows(report: Report): readonly FitRow[] {
  const { fit } = report;
  if (fit === undefined) return [];
  const { best, ietf, neutral, anyway } = fit;
  const choose = choiceOf(report);
  // If the run assumed promises, the report also says how the service fares without any.
  const isHarmOnly = partsOfContractId(fit.assumed.contract).profile === neutral.contract;
  const others = {
    label: "other defects",
    text: "they count under any contract that you name",
    details: anyway.map(differenceText),
  };
  return [
    harmRow(fit, report),
    ...(anyway.length > 0 ? [others] : []),
    isHarmOnly ? NO_PROMISES : assumedRow(fit),
    bestRow(fit, choose),
    ...(isHarmOnly || best?.contract.startsWith("ietf-") ? [] : [outcomeRow("IETF draft", ietf, choose)]),
    ...(!isHarmOnly && (best === null || breaksPromise(best)) ? [outcomeRow("only harm", neutral, choose)] : []),
  ];
}

function choiceOf({ recipe }: Report): Choice {
  return (id) => (recipe?.source.kind === "direct" ? `--contract ${id}` : `\`contract.extends: ${id}\``);
}

/** True for a cause that only breaks a promise of the default contract. */
export function isOnlyAssumed({ fit }: Report, { lead }: ToldCause): boolean {
  return lead.harm === undefined && (fit?.assumed.differences.some(({ check }) => check === lead.invariant) ?? false);
}

function harmRow({ harms, best, ietf }: ReportedFit, report: Report): FitRow {
  const label = "harm";
  if (harms.length > 0) return { label, text: harmText(harms), details: [] };
  const where = isResponsesOnly(report) ? "in the responses" : undefined;
  const mayIgnoreKeys =
    best === null && isResponsesOnly(report) && ietf.differences.some(({ check }) => check === "replay-is-identical");
  return { label, text: mayIgnoreKeys ? MAY_IGNORE_KEYS : noneFound(notCovered(report), where), details: [] };
}

function harmText(harms: readonly Harm[]): string {
  return harms.map((harm) => HARMS[harm]).join("; ");
}

function assumedRow({ assumed }: ReportedFit): FitRow {
  const { contract, differences } = assumed;
  const found =
    differences.length === 0
      ? "None of its promises differs"
      : `The service differs in ${counted(differences.length, "promise")} that it may never have made`;
  const text = `without --contract, the run assumed ${contract}. ${found}`;
  return { label: "promises", text, details: detailsOf(assumed) };
}

function bestRow({ best }: ReportedFit, choose: Choice): FitRow {
  if (best === null) return { label: "best fit", text: "no published contract fits", details: [] };
  const isEqual = best.differences.length + best.overlooked.length === 0;
  const rest = isEqual ? "No promise differs" : "What still differs:";
  return { label: "best fit", text: `${best.title}: ${outcomeText(best, choose)}. ${rest}`, details: detailsOf(best) };
}

function outcomeRow(label: string, standing: ReportedStanding, choose: Choice): FitRow {
  return { label, text: outcomeText(standing, choose), details: detailsOf(standing) };
}

function outcomeText(standing: ReportedStanding, choose: Choice): string {
  const { contract, verdict } = standing;
  const outcome =
    verdict === "fail" && !breaksPromise(standing) ? "fail only for the defects above" : OUTCOMES[verdict];
  const warning = verdict === "pass" && standing.overlooked.length > 0 ? ", but the harm remains" : "";
  return `with ${choose(contract)}, these responses ${outcome}${warning}`;
}

function breaksPromise({ differences }: ReportedStanding): boolean {
  return differences.some(({ failsRun }) => failsRun);
}

function detailsOf({ differences, overlooked }: ReportedStanding): readonly string[] {
  return [
    ...differences.map(differenceText),
    ...(overlooked.length > 0 ? [`this contract does not fail a run for the harm: ${harmText(overlooked)}`] : []),
  ];
}

function differenceText({ check, failsRun, expected, actual }: ReportedDifference): string {
  return `${check}${failsRun ? "" : " (a recommendation)"}: expected ${truncated(expected, VALUE_CHARACTERS_MAX)}, found ${truncated(actual, VALUE_CHARACTERS_MAX)}`;
}
