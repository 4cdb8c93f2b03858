/** A lead is a suspected cause of a failed start or request, with the changes that may fix it. */

import { Failure } from "../../core/fail.ts";
import type { Written } from "../../http/samples/sample.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { FailedTest } from "../journeys/test-run.ts";
import { dependenciesIn } from "../project/dependencies.ts";
import type { Given } from "../proposal/proposal.ts";

export interface Change {
  readonly title: string;
  readonly given: Given;
}

/** Two failures with the same `subject` have the same cause. */
export interface Lead {
  readonly subject: string;
  readonly changes: readonly Change[];
  /** The changes revert a guess, so they may cause a later failure. */
  readonly isRetraction?: boolean;
  /** The reason shown in the terminal. The default is "that failed". */
  readonly why?: string;
  /** Whether the change is to blame for a later failure that has a different subject. */
  readonly isUnsolved?: (failure: Failure) => boolean;
}

const NO_TABLE = /(relation|table) \S+ does(n't| not) exist|no such table|UndefinedTable|\b42(P01|S02)\b/i;

export function causesOf(error: unknown): readonly Failure[] {
  return error instanceof Failure ? [error, ...causesOf(error.cause)] : [];
}

/** The service's own output: its response and its last log lines. */
export function outputOf({ refusal, log }: Failure): string {
  return [refusal?.shown, log].filter(Boolean).join("\n");
}

export function testOf(failure: Failure): FailedTest | undefined {
  return causesOf(failure).find((one) => one instanceof FailedTest);
}

export function namesMissingTable(failure: Failure): boolean {
  return NO_TABLE.test(outputOf(failure));
}

export function changed(given: Given, title: string, start: Written, why: string): Change {
  const before = mapIn(given.place, ["start"]);
  const reasons = ["env", "files"].flatMap((part) =>
    Object.entries(mapIn(start, [part]))
      .filter(([name, value]) => value !== valueIn(before, [part, name]))
      .map(([name]) => [`start/${part}/${name}`, why]),
  );
  const dependencies = { ...dependenciesIn(start), ...mapIn(given.place, ["dependencies"]) };
  const place = { ...given.place, start, ...(Object.keys(dependencies).length > 0 && { dependencies }) };
  return { title, given: { ...given, place, reasons: { ...given.reasons, ...Object.fromEntries(reasons) } } };
}

export function withVariables(given: Given, title: string, variables: Written, why: string): Change {
  const start = mapIn(given.place, ["start"]);
  return changed(given, title, { ...start, env: { ...mapIn(start, ["env"]), ...variables } }, why);
}
