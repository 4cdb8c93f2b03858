/** Collects what a load has measured and found. */

import { counted } from "../core/counted.ts";
import { unseenTableReasons } from "../model/run/watch-gaps.ts";
import { blindAdvice } from "../model/target/responses-only.ts";
import { hasOtherSource } from "../operations/judge/footprints/summary.ts";
import { withWayOut } from "../operations/judge/ledger/blindness.ts";
import { withFewQuestions } from "../report/remarks/few-questions.ts";
import { untestedTexts } from "../report/remarks/untested.ts";
import { isQuestion } from "../report/reporters/questions.ts";
import type { MeasuredLoad } from "./conclusion.ts";
import { usesToxiproxy } from "./fault-list.ts";
import { faultNotes } from "./fault-notes.ts";
import type { Findings } from "./judging/findings.ts";
import type { Mix } from "./load-plan.ts";
import type { LoadOptions, ReadyTarget } from "./ready-target.ts";
import type { LoadReport, LoadViolation } from "./report/load-report.ts";
import { joinedWatched, NOTHING_WATCHED, type Watched } from "./report/load-watched.ts";
import { countText } from "./report/load-words.ts";
import { spentTexts } from "./report/spent-words.ts";
import type { PacedLoad, RunningLoad } from "./shapes/running-load.ts";
import { type OperationMix, sendsKeys } from "./traffic/operation-mix.ts";
import { unmeasuredLoad } from "./unmeasured-load.ts";

export type LoadEnd = Pick<LoadReport, "ending" | "endingMessage">;

interface Outcome extends LoadEnd {
  readonly findings: Findings;
  /** Notes on what the load sent and injected besides its requests, and what it left out. */
  readonly notes: readonly string[];
  readonly stillDown: string | null;
}

/** Removes mismatches from the mix if no operation has a field to change. */
export function mixFor({ operations }: OperationMix, mix: Mix): Mix {
  return operations.some(({ changedField }) => changedField !== null) ? mix : { ...mix, mismatches: 0 };
}

export function measuredLoad(
  load: RunningLoad,
  ready: ReadyTarget,
  options: LoadOptions,
  outcome: Outcome,
): MeasuredLoad {
  const { plan, measured, remote } = load;
  const spent = remote?.allowance.spent(load.stage.secrets);
  const { facts, origin } = ready;
  const { findings: found, notes, ...end } = outcome;
  const findings = { ...found, weakEvidence: found.weakEvidence.concat(ready.question ?? []) };
  const base = unmeasuredLoad(
    measured.target,
    measured.operations.map(({ name }) => name),
    options,
  );
  const watched = watchedBy(ready, options, findings);
  const hasCalls = Object.values(facts.endpoints).some(({ mainCall }) => mainCall !== undefined);
  const hasGroundTruth =
    watched.tables.length + watched.queries.length > 0 || facts.books.downstream === true || hasCalls;
  return {
    ...base,
    notes: [
      ...notes,
      ...notesOf(load, ready, options, { findings, hasGroundTruth }),
      ...(remote?.notes ?? []),
      ...(spent ? spentTexts(spent, "load.json") : []),
    ],
    ...(spent && { spent }),
    target: facts.target,
    contract: facts.contract.id,
    ...end,
    load: {
      ...base.load,
      mix: plan.mix,
      ...(measured.operations.length > 1 && {
        shares: Object.fromEntries(measured.operations.map(({ name, share }) => [name, share])),
      }),
    },
    ...measuredFigures(load, origin, findings),
    judged: {
      operations: findings.operations,
      duplicated: findings.duplicated,
      ...(findings.isEstimate && { isEstimate: true as const }),
      hasGroundTruth,
      gaps: [
        ...findings.gaps,
        ...load.clients.lockGaps,
        ...questionGaps(ready, findings),
        ...effectGaps(load, ready, findings, watched),
        ...(hasGroundTruth || facts.needsEffects ? [] : blindSpots(load, findings)),
        ...trafficGaps(load, end),
        ...(remote?.gaps(plan) ?? []),
      ],
    },
    watched,
    ...(findings.weakEvidence.length > 0 && { weakEvidence: withFewQuestions(findings.weakEvidence, watched) }),
    ...(findings.watching && { watching: findings.watching }),
    ...(findings.proof && { proof: findings.proof }),
  };
}

/** Says which part of the planned traffic and faults did not happen. */
export function trafficGaps({ faults, disruptions, meter }: PacedLoad, { ending }: LoadEnd): readonly string[] {
  if (meter.isOverBudget)
    return ["--budget ended the search, so the service may hold another rate, and got no overload"];
  const hasNoFault = faults.length > 0 && disruptions.every(({ id }) => id === "overload");
  return hasNoFault && ending === "done" ? ["no fault was injected: run the load for longer"] : [];
}

/** `origin`: when the clock of the load began, in milliseconds since 1970. */
export function measuredFigures({ meter, disruptions }: PacedLoad, origin: number, findings: Findings) {
  const beganMs = meter.began / 1000;
  return {
    startedAt: new Date(origin + beganMs).toISOString(),
    total: meter.total(),
    steps: meter.steps.map((step) => step.measured(meter.began)),
    timeline: meter.timeline.points(
      meter.durationMs,
      findings.violatedAtMs.map((ms) => [ms - beganMs, 1]),
    ),
    disruptions,
    otherWork: Number(meter.otherWork.toFixed(2)),
    generatorFailure: meter.generatorFailure,
    violations: findings.violations.map((violation) => sinceStart(violation, beganMs)),
  };
}

function watchedBy({ facts, measured }: ReadyTarget, { plan }: LoadOptions, { watched }: Findings): Watched {
  const places = measured.target.file.dependencies === undefined ? "tables" : "tables and calls to dependencies";
  return joinedWatched(watched, {
    ...NOTHING_WATCHED,
    queries: (["effects", "totals"] as const).filter((name) => facts.books[name]),
    omitted: [...(plan.watches ? [] : [`${places} were not watched, because of --no-watch`]), ...untestedTexts(facts)],
  });
}

/** With `tables.undecided: inconclusive`, an open question about a table prevents a pass, as in `run`. */
function questionGaps({ facts }: ReadyTarget, findings: Findings): readonly string[] {
  const names = [...new Set(findings.weakEvidence.filter(isQuestion).map(({ name }) => name))];
  if (facts.undecided === undefined || names.length === 0) return [];
  return [
    `Idemproof cannot tell whether ${names.join(", ")} may repeat or be missing: answer each question with one of its lines`,
  ];
}

/** As in `run`, a pass needs a visible effect of each operation. */
function effectGaps({ measured, stage }: RunningLoad, { facts }: ReadyTarget, findings: Findings, watched: Watched) {
  if (!facts.needsEffects) return [];
  const { file, remote } = measured.target;
  const hasQuery = watched.queries.length > 0;
  const unseen = hasQuery ? [] : unseenTableReasons(stage.state.tables?.gaps ?? {}, file.tables?.ignore ?? []);
  const spots = [...unseen, ...findings.blindSpots];
  if (spots.length > 0) return withWayOut(spots);
  const hasCalls = measured.operations.every(({ name }) => hasOtherSource(facts, name));
  const isBlind = watched.tables.length === 0 && !hasQuery && !hasCalls;
  return isBlind ? [`the load watched no effect: ${blindAdvice(remote?.isDirect)}`] : [];
}

/**
 * Says why a duplicate may be hidden if the load reads no effects. A second execution is then visible only as a
 * response that differs from the first.
 */
function blindSpots(
  { measured, meter, remote }: RunningLoad,
  { operations, gaps, tellsReplays }: Findings,
): readonly string[] {
  const reasons = [
    measured.target.contract.replay.body !== "verbatim" &&
      !remote?.areReplaysVerbatim &&
      "the contract lets a replay differ from the first response",
    tellsReplays === false && "all responses are alike",
    meter.uncertain > 0 && `${countText(meter.uncertain)} requests got a 5xx or no response`,
    operations === 0 && gaps.length === 0 && "no responses could be compared",
  ];
  const reason = reasons.find((one) => one !== false);
  return reason === undefined ? [] : [`a duplicate may be hidden, because ${reason}. Add ${effectsLine(measured)}`];
}

function effectsLine({ target }: OperationMix): string {
  if (!target.remote?.isDirect) return "`effects` to the target file";
  return "--effects 'GET <the list of the objects>'";
}

function sinceStart(violation: LoadViolation, beganMs: number): LoadViolation {
  const since = (ms: number): number => Math.round((ms - beganMs) * 10) / 10;
  return {
    ...violation,
    atMs: since(violation.atMs),
    attempts: violation.attempts.map((one) => ({
      ...one,
      sentAtMs: since(one.sentAtMs),
      endedAtMs: one.endedAtMs === null ? null : since(one.endedAtMs),
    })),
  };
}

function notesOf(
  load: RunningLoad,
  { facts }: ReadyTarget,
  { plan }: LoadOptions,
  { findings, hasGroundTruth }: { readonly findings: Findings; readonly hasGroundTruth: boolean },
): string[] {
  const { measured, faults, meter } = load;
  const { operations } = measured;
  const { rows, file } = measured.target;
  const dataFile = typeof file.data === "object" ? file.data.file : file.data;
  const mismatch = operations.every(({ changedField }) => changedField === null) ? operations[0].whyNoMismatch : null;
  const notes = [
    !hasGroundTruth && `only the responses were checked: add ${effectsLine(measured)}, to check the database too`,
    sendsKeys(measured) && plan.mix.mismatches > 0 && mismatch !== null && `no mismatch was sent: ${mismatch}`,
    facts.lacksContract &&
      sendsKeys(measured) &&
      "you named no contract, so the load checked no promise. `idemproof run` names the closest published contract",
    plan.shape.mode === "connections" &&
      sendsKeys(measured) &&
      measured.baseline === null &&
      !measured.target.remote?.isDirect &&
      operations.length === 1 &&
      "add `baseline` to the operation, to see the throughput without keys too",
    measured.target.keylessContracts !== undefined &&
      findings.violations.some(({ key, harm }) => key === null && harm !== undefined) &&
      "to find the steps and a repair for an operation with `once`, give the same target to `idemproof run`, and add --only double-click",
    meter.setupFailure !== null && `some operations were not sent, because their setup failed: ${meter.setupFailure}`,
    rows !== undefined && `the requests took their values from ${counted(rows.count, "row")} of ${dataFile}`,
    ...(load.stage.running.sandboxNotes?.() ?? []),
    ...faultNotes(load),
    ...(Object.values(load.measured.target.file.operations).some(({ compensated }) => compensated)
      ? ["a load does not send the request in `compensated`, so it checks no refund: `idemproof run` does"]
      : []),
    faults.some(usesToxiproxy) && "the traffic went through Toxiproxy, which adds to the latency",
    findings.limited > 0 &&
      `harm that the target file documents in \`limits\` was seen ${countText(findings.limited)} times`,
  ];
  return [...(facts.notes ?? []), ...notes.filter((note) => typeof note === "string")];
}
