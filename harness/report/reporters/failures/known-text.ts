/** What a comparison with earlier reports (`--known`) found, one line for each fact. */
import { grouped } from "../../../core/grouped.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";

type Known = NonNullable<Report["known"]>;

/** The verdict that the reports show. It decides the exit code. Known failures do not count. */
export function resultOf({
  known,
  verdict,
  failsOnLimits,
}: Pick<Report, "known" | "verdict" | "failsOnLimits">): Report["verdict"] {
  return failsOnLimits ? "fail" : (known?.result ?? verdict);
}

/** The verdict of a scenario or an invariant. `known`: it failed, and none of its violations is new. */
export function stateOf(
  { known }: Report,
  verdict: Report["verdict"],
  kind: "scenario" | "invariant",
  id: string,
): Report["verdict"] | "known" {
  return verdict === "fail" && known?.new.every((defect) => defect[kind] !== id) ? "known" : verdict;
}

export function knownLines({ known, verdict, scenarios }: Report): readonly string[] {
  if (known === undefined) return [];
  const fixed = known.fixed.map((one) => `fixed: ${named(one)}`);
  const again = fixed.length === 0 ? [] : ["run `idemproof known --save`, so that a run fails if they come back"];
  if (verdict !== "fail") return [...fixed, ...again];
  if (known.new.length === 0)
    return [...(known.isCoarse ? [COARSE] : []), ...fixed, ...again, "every violation is in the known reports"];
  return [
    ...newLines(known),
    ...fixed,
    `${counted(newLines(known).length, "violation")} not in the known reports`,
    ...(isKnownElsewhere(known, scenarios) ? [PERHAPS_KNOWN] : []),
  ];
}

/** One for each trial, with all that is new in it. */
function newLines(known: Known): readonly string[] {
  const trials = grouped(known.new, (one) => (one.trial === undefined ? one : `${one.operation} ${one.trial}`));
  return [...trials.values()].map(
    (all) => `new: ${named({ ...all[0], wrong: all.map(({ wrong }) => wrong).join(", ") })}`,
  );
}

const COARSE =
  "some known failures are in an older form that can hide new ones. `idemproof known --save` sharpens them";

const PERHAPS_KNOWN =
  "the known reports have these checks in other scenarios. If it is the same defect, add this report.json with a second --known";

/** A race does not show in the same scenarios each time. */
function isKnownElsewhere(known: Known, scenarios: Report["scenarios"]): boolean {
  return known.new.every(({ invariant }) => {
    const isNewIn = (id: string): boolean =>
      known.new.some((one) => one.invariant === invariant && one.scenario === id);
    return scenarios.some(({ id, failed }) => failed.includes(invariant) && !isNewIn(id));
  });
}

function named({ invariant, scenario, operation, place, cause, trial, wrong, differs }: Known["new"][number]): string {
  if (trial !== undefined) return `${operation} with ${trial} (${wrong ?? place})`;
  if (place !== undefined) return `${operation}, at ${place}${cause === undefined ? "" : ` (${cause})`}`;
  return `${invariant} in ${scenario}${operation === undefined ? "" : `, ${operation}`}${differs ? ` (${differs})` : ""}`;
}
