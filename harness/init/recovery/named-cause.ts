/** Each try of `init` costs a start of the service, so it needs a cause that the error names. Warnings do not count. */

import type { Failure } from "../../core/fail.ts";
import { SuiteFailure } from "../../journeys/record/suite/suite-failure.ts";
import { isErrorLine } from "../../service/process/log-errors.ts";
import { withoutOtherSettings } from "../../service/start/blamed-variables.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { upperName } from "../project/settings/env-values.ts";
import type { Given } from "../proposal/proposal.ts";
import { causesOf, namesMissingTable, outputOf } from "./lead.ts";

/**
 * Matches harmless log lines, such as `WARN OPENAI_API_KEY is not set` or `no WEBHOOK_URL, so webhooks are disabled`.
 */
const NOTICE =
  /\b(WARN(ING)?|INFO|DEBUG|NOTICE)\b(?![_=]| (is|must))|\b(warn(ing)?|info|debug)["\]:]|level=(warn|info|debug)|Warning\b|\b([Ss]kipping|[Dd]isabl(ed|ing)|[Oo]ptional|[Ff]alling back)\b/;

/** The service's response and log, without warnings and notices. */
export function errorsOf({ refusal, log = "" }: Failure): string {
  const lines = log.split("\n").filter((line) => isErrorLine(line) || !NOTICE.test(line));
  return withoutOtherSettings([refusal?.shown, ...lines].filter(Boolean).join("\n"));
}

/** Also matches the name in lower case or camel case, as settings often spell it. */
export function namesVariable(text: string, name: string): boolean {
  return text.split(/\W+/).some((word) => word === name || (name.includes("_") && upperName(word) === name));
}

/** Whether the failure concerns a step, variable, file, or worker that is in `given` but not in `plain`. */
export function namesAddition(failure: Failure, given: Given, plain: Pick<Given, "place">): boolean {
  const isAdded = (...path: readonly string[]) =>
    valueIn(given.place, ["start", ...path]) !== valueIn(plain.place, ["start", ...path]);
  const addedTo = (key: string) => Object.keys(mapIn(given.place, ["start", key])).filter((name) => isAdded(key, name));
  if (failure.step !== undefined && isAdded(failure.step)) return true;
  if (failure.worker !== undefined && isAdded("beside", failure.worker)) return true;
  return (
    addedTo("env").some((name) => namesVariable(errorsOf(failure), name)) ||
    addedTo("files").some((name) => outputOf(failure).includes(name))
  );
}

/**
 * Whether a change is worth another run of a failed test suite, which may take minutes. The error must name a changed
 * variable, or a missing table if the migration changed.
 */
export function mayCureSuite(failure: Failure, before: Given, after: Given): boolean {
  if (!causesOf(failure).some((one) => one instanceof SuiteFailure)) return true;
  const isChanged = (...path: readonly string[]) =>
    valueIn(before.place, ["start", ...path]) !== valueIn(after.place, ["start", ...path]);
  const names = [before, after].flatMap(({ place }) => Object.keys(mapIn(place, ["start", "env"])));
  return (
    names.some((name) => isChanged("env", name) && namesVariable(outputOf(failure), name)) ||
    (isChanged("migrate") && namesMissingTable(failure))
  );
}
