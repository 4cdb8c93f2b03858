/** Makes a column of the matrix from a judged run. It reads the judgement, since a report lists only some violations. */

import { type InvariantVerdict, type Judgement, weight } from "../judge/judge.ts";
import { combine, type InvariantId, type Violation } from "../model/run/invariant.ts";
import { HARM_IDS, type Harm } from "../model/target/harm.ts";
import type { Cell, Column, Evidence } from "./matrix.ts";
import type { Report } from "./report.ts";

/** For each harm, the invariants whose pass proves that a run checked for it. Any invariant can report the harm. */
const LOOKED_FOR_BY: Readonly<Record<Harm, readonly InvariantId[]>> = {
  twice: ["at-most-one-effect", "consumed-once", "one-downstream-operation", "totals-count-once"],
  lost: ["acknowledged-effect-exists", "acknowledged-message-has-its-effect", "totals-count-once"],
  "wrong-answer": ["scopes-are-isolated", "no-replay-across-mismatch"],
  stuck: ["every-key-resolves"],
  "fails-for-good": ["every-key-resolves"],
};

export interface JudgedTarget extends Pick<Column, "name" | "versions"> {
  readonly judgement: Judgement;
  readonly report: Report;
}

interface Found {
  readonly invariant: string;
  readonly scenario: string;
  readonly violation: Violation;
  readonly state: Extract<Cell, { evidence: Evidence }>["state"];
}

export function columnOf(target: JudgedTarget): Column {
  const { name, versions, judgement, report } = target;
  const found = foundIn(judgement);
  const cells: Record<string, Cell> = {};
  for (const harm of HARM_IDS) {
    const own = found.filter(({ violation }) => violation.harm === harm);
    const looks = judgement.invariants.filter(({ invariant }) => LOOKED_FOR_BY[harm].some((id) => id === invariant.id));
    cells[harm] = violatedCell(own, target) ?? cleanCell(looks, judgement);
  }
  for (const verdict of judgement.invariants) {
    const own = found.filter(({ invariant }) => invariant === verdict.invariant.id);
    cells[verdict.invariant.id] = violatedCell(own, target) ?? cleanCell([verdict], judgement);
  }
  const { verdict, startedAt, seed, attempts, scenarios } = report;
  const open = scenarios.filter((one) => one.verdict === "inconclusive").map(({ id }) => id);
  const reasons = [...report.reasons, ...(open.length > 0 ? [`inconclusive scenarios: ${open.join(", ")}`] : [])];
  const scenariosPlayed = scenarios.filter((one) => one.attempts > 0).length;
  return { name, versions, verdict, reasons, run: { startedAt, seed, attempts, scenariosPlayed }, cells };
}

function foundIn({ scenarios }: Judgement): readonly Found[] {
  return scenarios
    .flatMap(({ findings }) => findings)
    .flatMap((finding): readonly Found[] => {
      const { invariant, history, verdict, limited } = finding;
      const place = { invariant: invariant.id, scenario: history.scenario.id };
      const state = weight(finding) === "fail" ? "broken" : "advice";
      const violations = verdict.result === "fail" ? verdict.violations : [];
      return [
        ...violations.map((violation): Found => ({ ...place, violation, state })),
        ...limited.map(({ violation }): Found => ({ ...place, violation, state: "limit" })),
      ];
    });
}

/** The worst kind of violation decides. Null: nothing was found. */
function violatedCell(found: readonly Found[], target: JudgedTarget): Cell | null {
  const { result, reasons } = target.judgement;
  for (const state of ["broken", "advice", "limit"] as const) {
    const [first, ...others] = found.filter((one) => one.state === state);
    if (first === undefined) continue;
    // The evidence is not reliable, for example because the environment failed.
    if (state === "broken" && result !== "fail") return { state: "inconclusive", reason: reasons.join("; ") };
    return { state, evidence: evidenceOf([first, ...others], target) };
  }
  return null;
}

function cleanCell(looks: readonly InvariantVerdict[], { history, reasons, scenarios }: Judgement): Cell {
  const [abandoned] = scenarios.flatMap((scenario) => scenario.abandoned);
  if (abandoned !== undefined && looks.some(({ invariant }) => invariant.id === "every-key-resolves")) {
    return { state: "inconclusive", reason: abandoned };
  }
  // An invariant that failed without this harm has looked for it too.
  const result = combine(looks.map((one) => (one.result === "fail" ? "pass" : one.result)));
  const reason = looks.find((one) => one.result === result)?.reasons[0] ?? "no scenario checked it";
  if (result === "skip") return { state: "unchecked", reason };
  if (result === "inconclusive") return { state: "inconclusive", reason };
  return history.ending === "done" ? { state: "held" } : { state: "inconclusive", reason: reasons.join("; ") };
}

/** The example is one that report.html draws, or else one that it lists. */
function evidenceOf(found: readonly [Found, ...Found[]], { name, report }: JudgedTarget): Evidence {
  const messages = new Set(found.map(({ invariant, violation }) => `${invariant} ${violation.message}`));
  const listed = report.invariants
    .flatMap(({ violations }) => violations)
    .filter(({ invariant, message }) => messages.has(`${invariant} ${message}`));
  const [first] = found;
  const unlisted = { ...first, ...first.violation, id: first.state === "limit" ? "limits" : first.invariant };
  const drawn = listed.find(({ id }) => report.causes?.some(({ violation }) => violation === id));
  const { id, scenario, message, expected, actual } = drawn ?? listed[0] ?? unlisted;
  const seenIn: Record<string, number> = {};
  // Two invariants can report one violation.
  const distinct = new Map(found.map((one) => [one.violation.message, one]));
  for (const one of distinct.values()) seenIn[one.scenario] = (seenIn[one.scenario] ?? 0) + 1;
  const repeat = `${report.command} --seed ${report.seed} --only ${scenario}`;
  return { message, expected, actual, seenIn, page: `${name}/report.html#${id}`, repeat };
}
