/**
 * Describes a trial for the report.
 * The plan's own description cannot be reworded, because it identifies the trial in stored histories.
 */

import type { FaultForm } from "../../model/run/fault-form.ts";
import { faultInWords, pointInWords } from "../../model/run/handler-words.ts";
import { plainRequests } from "../../model/run/key-use.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import { type HandlerFault, isRaceForLimit, type TrialPlan } from "../../model/run/trial-plan.ts";
import type { Outcome } from "./outcome.ts";

const OF_FORMS: Readonly<Record<FaultForm, (point: string) => string>> = {
  deadlock: (point) => `its ${point} ends in a deadlock`,
  throttle: (point) => `its ${point} gets a 429`,
  decline: (point) => `its ${point} is declined`,
  outage: (point) => `its ${point} fails until the job gives up`,
  timeout: (point) => `its ${point} takes effect, and the response comes after the timeout`,
  disconnect: (point) => `the client disconnects during its ${point}, and retries at once`,
};

export function triggerInWords({ group, trial, keyUse, assessment }: Outcome): string {
  const { route, evidence } = group.facts;
  if (keyUse?.by === "user") return `another user sends the same key to ${route}`;
  const [step, ...others] = trial.plan?.steps ?? [];
  const atLimit = trial.plan && limitInWords(route, trial.plan);
  if (atLimit) return atLimit;
  // Reword only the standard description of a fault, since a custom one may say more, such as "two retries at once".
  const ofFault = step?.do === "fail" && `${step.member} with ${faultInWords(step.fault)}`;
  if (step?.do === "fail" && others.length === 0 && trial.words === ofFault)
    return `${plainRequests(step.member)}: ${failureInWords(step.fault, evidence.keyRecords)}`;
  if (step?.do === "overtake" && others.length === 0) {
    const [first, second = first] = step.members;
    const [moment, point] = [step.isAfter ? "right after" : "before", pointInWords(step.at)];
    const [other, subject] = second === first ? ["its duplicate", "a duplicate"] : [second, second];
    const standard = ` with ${other} ${moment} the ${point}`;
    // If the pause is at a read of a table that is not wrong, omit its name: it would distract from the defect.
    const places = assessment.differences.map(({ difference }) => difference.change.place);
    const isAside = step.at.kind === "read" && places.length > 0 && !places.includes(step.at.place);
    const when = isAside ? "midway" : `${moment} its ${point}`;
    return plainRequests(trial.words.replace(standard, () => ` pauses ${when} while ${subject} runs`));
  }
  if (trial.plan?.flow?.edit) return `${plainRequests(trial.words)}. Idemproof changed that data before both flows`;
  return plainRequests(trial.words);
}

/** Says where an expected value comes from. */
export function baselineInWords({ trial, assessment: { clean } }: Outcome): string {
  if (clean.sent.length === 0) return "as if the request had not been sent";
  if (clean.sent.length > 1) return "as when the requests run in turn";
  return trial.fault ? "as without the fault" : trial.sent.length > 1 ? "as after one request" : "as without the race";
}

/** The numbered keys and the earlier requests of such a trial say nothing to a reader. */
function limitInWords(route: string, plan: TrialPlan): string | undefined {
  const [step] = plan.steps;
  if (!isRaceForLimit(plan)) return undefined;
  if (plan.isRetryAtLimit) return `${route} uses up a limit, such as the last funds, and is then retried`;
  if (plan.kind === "repeat") return `${route} uses up a limit, such as the last funds, and a new request follows`;
  const moment =
    step?.do === "overtake"
      ? `: one runs ${step.isAfter ? "after" : "before"} the other's ${plainPlaces(pointInWords(step.at))}`
      : "";
  return `two different requests to ${route} race when a limit, such as a balance, has room for only one${moment}`;
}

function failureInWords(fault: HandlerFault, keyRecords: readonly string[]): string {
  const { id, at, isAfter, thenKills } = fault;
  const point = plainPlaces(pointInWords(at)).replace(
    /\bredis \((\w+)\)/,
    (_, command) => `Redis (${command.toUpperCase()})`,
  );
  const then = thenKills ? ", and the process is killed before the retry" : "";
  if (fault.form !== undefined) return OF_FORMS[fault.form](point);
  switch (id) {
    case "response-lost":
      return "the response is lost";
    case "reply-lost":
      return `the reply to its ${point} is lost`;
    case "kill":
      return `the process is killed ${isAfter ? "after" : at.kind === "call" ? "during" : "before"} its ${point}`;
    case "call-failed":
    case "write-refused":
      return at.kind === "write" && keyRecords.includes(at.place)
        ? `saving the key's record fails (its ${point})${then}`
        : `its ${point} fails${then}`;
  }
}
