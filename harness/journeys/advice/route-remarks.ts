/** Annotates the important steps in the trace of a failed trial. */
import { placeInWords, plainPlaces } from "../../model/run/plain-places.ts";
import type { TracedStatement } from "../../model/run/trace.ts";
import type { FailedRoute } from "../../report/reported-route.ts";
import type { Case } from "../../report/trace/case.ts";
import { hasSameValues, isSameStep, leftByFailure, repeatedCall } from "../../report/trace/step-remarks.ts";
import {
  type Deed,
  isAt,
  isCall,
  isLasting,
  isSameActor,
  isSql,
  isStatement,
  mark,
  placeOf,
  type Remark,
} from "../../report/trace/timeline.ts";
import { outsideWrites } from "../../report/trace/transaction-notes.ts";

/** Returns the annotations that show the harm in a trace. The suggested fix adds its own annotation on the step to change. */
export function routeRemarks(failure: Case, route: FailedRoute): readonly Remark[] {
  const isLeft = route.disturbance === "fault" && failure.violation.harm !== "twice";
  const outside = outsideWrites(failure, (write) => isSql(write) && isAt(write, route.places));
  return [...marksOf(failure, route), ...(isLeft ? leftByFailure(failure) : []), ...outside];
}

function marksOf(failure: Case, { places, column, disturbance, isOfNewRows }: FailedRoute): readonly Remark[] {
  const { kind } = failure.violation;
  if (kind === "broken-rule" || kind === "open-transaction") return [];
  const there = failure.own.filter(
    (one) => isLasting(one) && isAt(one, places.slice(0, 1)) && (!isOfNewRows || placeOf(one).startsWith("insert")),
  );
  const ofColumn = there.filter((one) => isStatement(one) && one.step.text.split(/\W+/).includes(column ?? " "));
  const steps = ofColumn.length > 0 ? ofColumn : there;
  const redone = kind === "extra-effect" ? redoneAfterError(failure.own, places.slice(0, 1)) : undefined;
  if (redone) return [mark(redone.step, () => "the request has committed this transaction before its error too")];
  const [last, response] = [steps.at(-1), failure.victims.at(-1)];
  const success = failure.victims.find(({ outcome }) => outcome.kind === "responded" && outcome.status < 400);
  if (kind === "missing-effect" || (kind === "wrong-final-state" && last === undefined)) {
    const place = placeInWords(places[0] ?? "");
    const harm = kind === "missing-effect" ? `the work in ${place} is not done` : `${place} is wrong at the end`;
    return success ? [mark(success, () => `a success, although ${harm}`)] : [];
  }
  if (kind !== "extra-effect" && kind !== "wrong-final-state")
    return response ? [mark(response, () => "the last response that the client gets")] : [];
  if (last === undefined) return [];
  const isSameEffect = (one: Deed): boolean => (isCall(one) && disturbance !== "race") || hasSameValues(one, last);
  const first = steps.find((one) => one !== last && isSameStep(one, last) && isSameEffect(one));
  // If only one request of a race wrote here, it cannot have overwritten the other's write.
  if (disturbance === "race" && kind !== "extra-effect" && there.every((one) => isSameActor(one, last))) return [];
  if (first === undefined || kind !== "extra-effect") {
    const site = `${places[0]}${ofColumn.length > 0 ? `.${column}` : ""}`;
    const ofData = isOfNewRows && kind === "extra-effect" ? `${site} has too many rows` : `${site} is wrong`;
    const text = isCall(last) ? `the last call to ${site}` : `after this write, ${ofData}`;
    return [mark(last.step, () => plainPlaces(text))];
  }
  if (isCall(first) && isCall(last)) return repeatedCall(first.step, last.step);
  return [mark(last.step, (stepOf) => `written a second time: ${stepOf(first.step)} has the same values`)];
}

/**
 * Finds a write to one of these tables in a transaction that a single request commits twice: before an error,
 * and again after it.
 */
export function redoneAfterError(deeds: readonly Deed[], places: readonly string[]): Deed<TracedStatement> | undefined {
  const statements = deeds.filter(isStatement);
  const error = statements.find(({ step, makers }) => step.hasFailed && makers.length === 1);
  if (error === undefined) return undefined;
  const writes = statements.filter((one) => isLasting(one) && isSameActor(one, error));
  const textsOf = (write: Deed<TracedStatement>): string =>
    writes.flatMap(({ step }) => (step.transaction === write.step.transaction ? step.text : [])).join();
  const before = writes.filter(({ step }) => step.at < error.step.at).map(textsOf);
  return writes.find((one) => one.step.at > error.step.at && isAt(one, places) && before.includes(textsOf(one)));
}
