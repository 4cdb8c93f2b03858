/** One violation as the report lists it, with the attempts that prove it. */

import { commandAgain } from "../../../model/run/command-again.ts";
import { isKeyCheck } from "../../../model/run/contract-checks.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import { faultWords } from "../../../report/failures/fault-words.ts";
import { witnessOf } from "../../../report/failures/witness.ts";
import type { ReportedViolation } from "../../../report/report.ts";
import { reportedInterleaving } from "../../../report/reported-interleaving.ts";
import type { DiagnosedViolation } from "../advice/diagnosed-violation.ts";
import { actionOf, entryOf, movedAmountTwice } from "./keyless-symptom.ts";

/** The maximum number of faults to list. The history has them all. */
const FAULTS_LISTED_MAX = 4;
const SQL = /\b(insert into|update \w+|delete from|select …)/;

/** `isLead` marks the main violation of a cause. The others are symptoms, and get no advice of their own. */
export function reportedViolation(
  id: string,
  finding: DiagnosedViolation,
  history: History | undefined,
  isLead: boolean,
): ReportedViolation {
  const { invariant, violation: found, attempts: witnesses } = finding;
  const replaySettings = history?.run.recipe;
  const isOfJourney = history !== undefined && isKeyCheck(history);
  // Uses the last attempt for a journey's contract check, which may begin on another route.
  const named = history?.attempts.find(({ attempt }) => attempt.id === found.attempts.at(isOfJourney ? -1 : 0));
  const order = history === undefined ? null : reportedInterleaving(history, found);
  const action = history && actionOf(history, found);
  const entry = history && action && entryOf(history, found);
  // Suggests no setting for a premature "done" or a duplicated amount. Ignoring a table would only hide those.
  const isNeverIntended = action?.symptom === "done-too-early" || (entry !== undefined && movedAmountTwice(entry));
  const searchedBy = history && searchOf(history);
  return {
    id,
    invariant,
    kind: found.kind,
    ...(found.count !== undefined && { count: found.count }),
    ...(found.measure !== undefined && { measure: found.measure }),
    ...(found.header !== undefined && { header: found.header }),
    ...(found.rule !== undefined && { rule: found.rule }),
    ...(found.durationMs !== undefined && { durationMs: found.durationMs }),
    ...(action && { action }),
    ...(searchedBy && { searchedBy }),
    message: found.message,
    scenario: history?.scenario.id ?? "",
    ...(named && { operation: named.attempt.endpoint }),
    ...(isOfJourney && named && { isOfJourney, differs: differenceOf(found, named) }),
    requirement: history?.scenario.requirement ?? "",
    expected: found.expected,
    actual: found.actual,
    key: found.key,
    ...(found.harm !== undefined && { harm: found.harm }),
    ...(found.permit !== undefined && !isNeverIntended && { permit: found.permit }),
    ...(found.call !== undefined && { call: found.call }),
    ...(isLead && adviceOf(finding)),
    attempts: [...found.attempts],
    witnesses: history === undefined ? [] : witnesses.map((recorded) => witnessOf(recorded, history)),
    ...(order !== null && { order }),
    repeat: history === undefined ? "" : repeatOf(history),
    replay: replaySettings === undefined ? "" : `${replaySettings.command} ${id}`,
  };
}

/** Describes how a response breaks a promise. Files of known failures store this text, so it must not change. */
function differenceOf({ kind, header }: DiagnosedViolation["violation"], { attempt, outcome }: Recorded): string {
  const sent = attempt.malformed ?? (attempt.payload.kind === "changed" ? attempt.payload.field : undefined);
  return [kind, header, sent, outcome.kind === "responded" ? outcome.status : "no response"].filter(Boolean).join(" ");
}

function adviceOf({
  trigger,
  faults,
  repair,
  facts,
  title,
  text,
  hasStatements,
}: DiagnosedViolation): Pick<ReportedViolation, "trigger" | "faults" | "advice"> {
  return {
    trigger,
    faults: [...new Set(faults.map((one) => faultWords(one)))].slice(0, FAULTS_LISTED_MAX),
    ...(repair && {
      advice: {
        id: repair.id,
        title: title ?? repair.title,
        // Omits the SQL example if the service's statements are known, because it may already use the same SQL.
        code: hasStatements && SQL.test(repair.code) ? "" : repair.code,
        text: text ?? repair.text,
        facts: [...facts],
      },
    }),
  };
}

/**
 * Returns the command that reruns the scenario. A benchmark's command needs no additions, because it has one scenario
 * and contains the seed.
 */
function repeatOf({ run, scenario, related }: History): string {
  if (related?.some(({ hasRandomTrials }) => hasRandomTrials)) return commandAgain(run);
  const { command, seed } = run;
  return isUnderLoad(scenario) ? command : `${command} --seed ${seed} --only ${scenario.id}`;
}

function searchOf({ run, related = [] }: History): ReportedViolation["searchedBy"] {
  if (related.some(({ hasRandomTrials }) => hasRandomTrials)) return "fuzz";
  return related.length > 0 && run.explores ? "explore" : undefined;
}
