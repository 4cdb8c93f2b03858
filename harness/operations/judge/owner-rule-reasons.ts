/** Rows that violate a rule always prevent a pass, even if their scenario was cut short and not judged. */
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { Result } from "../../model/run/invariant.ts";
import { goneText, rowsText } from "../../model/run/owner-rules.ts";

export function unjudgedRowReasons(scenarios: readonly ScenarioVerdict[]): readonly string[] {
  const isTold = scenarios.some(({ checks }) =>
    checks.some(({ invariant, verdict }) => invariant.id === "owner-rules-hold" && isFound(verdict.result)),
  );
  const [first] = readingsIn(scenarios).flatMap(({ standing = [] }) => standing);
  if (isTold || first === undefined) return [];
  return [
    `the rule ${first.rule} returned ${rowsText(first.rows, first.count)}, but no scenario that was judged explains that`,
  ];
}

/** One note for each rule that was violated only temporarily. */
export function goneRowNotes(scenarios: readonly Pick<ScenarioVerdict, "history">[]): readonly string[] {
  const gone = readingsIn(scenarios).flatMap((reading) => reading.gone ?? []);
  const longest = new Map(gone.toSorted((one, other) => one.lastedMs - other.lastedMs).map((one) => [one.rule, one]));
  return [...longest.values()].map(goneText);
}

function isFound(result: Result): boolean {
  return result === "fail" || result === "inconclusive";
}

/** Removes duplicates, because the scenarios of an environment share one list of readings. */
function readingsIn(scenarios: readonly Pick<ScenarioVerdict, "history">[]) {
  return [...new Set(scenarios.map(({ history }) => history.ruleReadings ?? []))].flat();
}
