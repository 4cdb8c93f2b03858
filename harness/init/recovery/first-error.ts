/** Keeps the service's original error visible when a change by `init` fails in a new way. */
import { escaped } from "../../core/escaped.ts";
import { Failure } from "../../core/fail.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { mainErrorIn, shapeOf } from "../../service/process/log-errors.ts";
import { CANNOT_RUN } from "../../service/work/start-watch.ts";
import { errorsOf } from "./named-cause.ts";

const LINE_CHARACTERS_MAX = 400;

/** Summarises a failure on one line: its headline, and the main error in its log. */
export function errorLine({ headline, log = "" }: Failure): string {
  const error = mainErrorIn(log);
  const what = headline.replace(/; its last lines:$/, "");
  const parts = error === undefined || what.includes(error) ? [what] : [what, error];
  return escaped(parts.map((part) => withoutEnvironment(part).slice(0, LINE_CHARACTERS_MAX)).join(": "));
}

export function isSameError(one: Failure, other: Failure): boolean {
  const [first, second] = [one, other].map(
    ({ log = "", refusal }) => `${refusal?.status} ${shapeOf(mainErrorIn(log) ?? "")}`,
  );
  return first === second;
}

/** Whether two attempts of `init` failed with the same errors, ignoring times, ports, and ids in the messages. */
export function isSameFailure(one: Failure, other: Failure): boolean {
  const [first, second] = [one, other].map((failure) =>
    [...new Set([failure.headline, ...errorsOf(failure).split("\n")].map(shapeOf))].join("\n"),
  );
  return first === second && isSameError(one, other);
}

/** Whether the change broke a command that ran before. The try then does not show that the earlier error is fixed. */
export function isSetback(earlier: Failure, later: Failure): boolean {
  const cannotRun = ({ exitCode }: Failure) => CANNOT_RUN.includes(exitCode ?? 0);
  const order = ({ step }: Failure) => ["install", "migrate", "prepare", undefined, "seed"].indexOf(step);
  return cannotRun(later) && !cannotRun(earlier) && later.step !== "install" && order(later) <= order(earlier);
}

/** `changes` has the titles of the changes made between the failures `first` and `last`. */
export function afterFirstError(first: Failure, last: Failure, changes: readonly string[]): Failure {
  if (changes.length === 0) return last;
  const before = `the first error: ${errorLine(first)}\n  init then tried ${changes.join("; ")}. After that, `;
  return new Failure(last.code, (guess) => before + last.wording(guess), { cause: last, service: last.service });
}
