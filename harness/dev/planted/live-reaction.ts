/** Checks whether the report of a live run shows the harm that a planted defect really caused. */
import type { ControlResult, Reaction } from "../../model/run/proof.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import type { Report } from "../../report/report.ts";
import { type Evidence, isSamePlace, type LivePlace, type LivePlant, type SeenOperation } from "./live-plant.ts";

export interface LiveRun {
  readonly evidence: Evidence;
  readonly report: Report;
}

export interface LiveOutcome {
  /** Null if the defect was not planted or not judged, which is neither a pass nor a failure. `note` says why. */
  readonly reaction: Reaction | null;
  /** How many operations suffered harm, according to the planter's own evidence. */
  readonly harmed: number;
  /** Whether the self-check of the clean run predicted that this harm fails the run or raises a question. */
  readonly isProved: boolean;
  /** Whether the self-check said that the target file or the evidence allows each of these harms. */
  readonly isExcused: boolean;
  readonly note?: string;
}

interface Harmed {
  readonly operation: SeenOperation;
  readonly place: LivePlace;
  readonly defect: "second" | "missing";
}

export function outcomeOf({ evidence, report }: LiveRun, clean: LiveRun): LiveOutcome {
  const harms = evidence.operations.flatMap((operation) => harmsOf(operation, clean.evidence));
  const harmed = new Set(harms.map(({ operation }) => operation)).size;
  const violations = newViolations(report, clean.report);
  const others = [...new Set(violations.map(({ invariant }) => invariant))].join(", ");
  const note = `the verdict is ${report.verdict}${others && `, for ${others}`}`;
  if (harmed === 0) {
    const why = evidence.fired === 0 ? "it never fired" : "it fired, and no write or call was lost or repeated";
    // Mention a failure without real harm, because it may be a false alarm.
    return notPlanted(others === "" ? why : `${why}, but ${note}`);
  }
  const promises = harms.map(({ operation, place, defect }) =>
    promisesFor(place, defect, clean.report, operation.endpoint),
  );
  const isProved = promises.flat().some((one) => one === "fails" || one === "asks");
  const found = { harmed, isProved, isExcused: !isProved && promises.every((some) => some.includes("excused")) };
  const attempts = new Set(harms.flatMap(({ operation }) => operation.attempts));
  const ofHarmed = violations.filter((one) => one.attempts.some((id) => attempts.has(id)));
  // A key's record is no effect. Its loss appears as a duplicate, a wrong response, or a stuck key.
  const isOfKey = harms.every(({ place }) =>
    clean.report.watched?.footprints?.some(({ name, role }) => role === "key record" && name === place.name),
  );
  if (ofHarmed.some(({ harm }) => isOfKey || harm === "twice" || harm === "lost"))
    return { ...found, reaction: "fails" };
  if (report.ending !== "done") return notPlanted(`the run ended early: ${report.reasons.join("; ")}`);
  const before = new Set(questionsOf(clean.report).map(({ id }) => id));
  const asks = questionsOf(report).some(
    ({ id, text }) => !before.has(id) && harms.some(({ place }) => mentions(text, place)),
  );
  return { ...found, reaction: asks ? "asks" : "passes", ...(report.verdict !== clean.report.verdict && { note }) };
}

/** Whether the self-check of the clean run predicts that this defect fails a run. */
export function mustFail({ kind, place }: Pick<LivePlant, "kind" | "place">, clean: Report): boolean {
  const defect = kind === "repeated-write" || kind === "repeated-call" ? "second" : "missing";
  return kind !== "hidden-row" && promisesFor(place, defect, clean).includes("fails");
}

export function notPlanted(note: string): LiveOutcome {
  return { reaction: null, harmed: 0, isProved: false, isExcused: false, note };
}

function harmsOf(operation: SeenOperation, clean: Evidence): readonly Harmed[] {
  const { entries, acknowledgedAtMs, endpoint } = operation;
  const isMisled = entries.some(({ fate }) => fate === "hidden" || fate === "undone");
  return entries.flatMap(({ place, fate, atMs }): Harmed | readonly Harmed[] => {
    const usual = clean.operations
      .filter((one) => one.endpoint === endpoint && one.acknowledgedAtMs !== null)
      .map((one) => timesKept(one, place));
    if (fate === "undone") {
      // Ignore writes after the success. A later retry would repair the loss, but a real client sends none.
      const kept = timesKept(operation, place, Math.max(atMs, acknowledgedAtMs ?? 0));
      const isLost = acknowledgedAtMs !== null && kept < Math.max(1, Math.min(...usual));
      return isLost ? { operation, place, defect: "missing" } : [];
    }
    // A service that misses a row executes again. An extra write proves that only if clean operations have equal
    // counts.
    const isSteady = new Set(usual).size === 1 && ["insert", "call"].includes(place.verb);
    const isAgain = isMisled && isSteady && timesKept(operation, place) > Math.max(1, ...usual);
    return fate === "repeated" || isAgain ? { operation, place, defect: "second" } : [];
  });
}

function timesKept({ entries }: SeenOperation, place: LivePlace, untilMs = Infinity): number {
  return entries.filter((one) => one.fate === "kept" && one.atMs <= untilMs && isSamePlace(one.place, place)).length;
}

/** Returns the self-check's results for this harm. A table's result covers updates only if it is "excused". */
function promisesFor(
  { verb, name }: LivePlace,
  defect: Harmed["defect"],
  { proof = [], watched }: Report,
  endpoint?: string,
): readonly ControlResult[] {
  const isQueried = watched?.footprints?.some((one) => one.role === "query" && baseNameOf(one.name) === name);
  return proof.flatMap((line) => {
    const isOfRows = line.name === name || baseNameOf(line.name) === name || (isQueried && /\bquery\b/.test(line.name));
    const isOfColumn = line.name.toLowerCase().split(".").slice(0, -1).includes(name);
    const isOfUpdates = isOfColumn || (isOfRows && line[defect] === "excused");
    const isHere = verb === "update" ? isOfUpdates : isOfRows || (verb === "write" && isOfColumn);
    return isHere && line.operation === (endpoint ?? line.operation) ? line[defect] : [];
  });
}

/** Returns the violations that the clean run does not have. An application may fail even without a planted defect. */
function newViolations(report: Report, clean: Report) {
  const violationsOf = ({ invariants }: Report) => invariants.flatMap(({ violations }) => violations);
  const known = violationsOf(clean);
  return violationsOf(report).filter(
    ({ invariant, scenario }) => !known.some((one) => one.invariant === invariant && one.scenario === scenario),
  );
}

/** Returns the questions of a report, and its reasons for an inconclusive verdict. */
function questionsOf({ weakEvidence = [], reasons, scenarios }: Report): readonly { id: string; text: string }[] {
  const undecided = [...reasons, ...scenarios.flatMap((one) => (one.verdict === "inconclusive" ? one.reasons : []))];
  return [
    ...weakEvidence
      .flatMap((one) => one.joins ?? one)
      .map(({ name, harms, message }) => ({ id: `${name ?? message} ${harms}`, text: name ?? message })),
    ...undecided.map((text) => ({ id: text, text })),
  ];
}

function mentions(text: string, { verb, name }: LivePlace): boolean {
  return verb === "call" ? text.includes(name) : text.toLowerCase().split(/\W+/).includes(name);
}
