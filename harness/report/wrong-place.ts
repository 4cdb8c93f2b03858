/** The table or column that a violation about a total or a state names. */
import type { ReportedViolation } from "./report.ts";

const MEASURE =
  /^the (?:number of (?:rows in|rows deleted from|rows changed in|changes to|updates of its row in)|change to) ([\w$./:]+): /;

/** Such as `credits` or `accounts.balance`. Null: the violation is about something else, such as a query. */
export function wrongPlaceOf({ expected }: Pick<ReportedViolation, "expected">): string | null {
  return MEASURE.exec(expected)?.[1] ?? null;
}
