/**
 * Decides whether a difference is a failure or a question. Evidence and the target file take priority over names. This
 * is the only part of the group judge that reads table and column names, and it never removes a difference.
 */
import type { RelatedTrial } from "../../../../model/run/related.ts";
import { EPOCH_SECONDS_MIN } from "../../../../model/run/tolerances.ts";
import { senseOfColumn, senseOfTable } from "../../../../model/run/usual-names.ts";
import { isKeyless } from "../../../../model/target/related.ts";
import type { Difference } from "./related-difference.ts";
import type { Evidence, GroupEvidence } from "./related-evidence.ts";
import { type Measure, minus } from "./related-measure.ts";

const STATE = /status|state/i;
/** Columns that hold the kind of a row. Rows that differ there record different things. */
const SORT = /status|state|kind|type|object|direction|account|template|subject|action|name/i;
/** Columns whose values must be unique. */
const SERIAL = /number|(^|_)(no|nr|num)$|code|seq|serial|position|slot|seat/i;
/** Columns that may only record which message did the work. */
const ORIGIN = /source|origin|via|channel|trigger|(_b|B)y$/;

export function isProof(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial, found: Difference): boolean {
  if (measure.has("required")) return true;
  if (found.needs === "never") return false;
  if (found.needs === "serial-name")
    return measure.isCountedColumn || SERIAL.test(evidence.siteOf(measure).column ?? "");
  if (measure.source === "response") return true;
  const isOwners = measure.isCounted && measure.source !== "call" && measure.source !== "read";
  if (measure.isVarying && (measure.isCountedColumn || (isOwners && measure.kind !== "value"))) return true;
  if (mayBeRare(evidence, measure)) return isOwners || (measure.has("money") && !measure.isVarying);
  if (trial.fault && measure.kind === "count" && measure.isLarger(found.due, trial)) {
    // Missing rows are a failure if they are the handler's only effect. They may be a best-effort log only if its other
    // work is done.
    if (!evidence.hasOtherEffect(measure)) return true;
    const mayBeLog = !measure.isCounted && senseOfTable(evidence.siteOf(measure).place) === "maybe-log";
    if (mayBeLog && evidence.hasTrace(trial.fault.member, trial)) return false;
  }
  if (!measure.isVarying)
    return isEvident(evidence, measure, trial, found) || isNamedAsEffect(evidence, measure, found);
  if (measure.hasAmount && !evidence.mayBeLog(measure)) return true;
  if (measure.source === "call") return measure.isLarger(trial, found.due);
  if (found.needs === "answer" || measure.source === "read") return false;
  // A varying column must be named like a state or a quantity, because it might only record which worker ran.
  return isNamedAsEffect(evidence, measure, measure.kind === "value" ? { ...found, needs: "state-name" } : found);
}

/**
 * Whether the write may be occasional by design, like a bonus for every tenth order: few trials have it, and the
 * baselines do not agree on it.
 */
function mayBeRare(evidence: Evidence, measure: Measure): boolean {
  const { trials, members } = evidence;
  const whole = trials.filter(({ sent }) => new Set(sent).size === members.length);
  const isFew = (has: (trial: RelatedTrial) => boolean): boolean => 2 * whole.filter(has).length <= whole.length;
  const writes = (trial: RelatedTrial): boolean => measure.sizeIn(trial) !== 0;
  if (!trials.some(writes) || (measure.isDoneBySetup && !measure.isVarying)) return false;
  const clean = trials.filter(({ kind }) => kind === "clean");
  const isDue = clean.some((one) => clean.every((twin) => twin.sent.join() !== one.sent.join() || writes(twin)));
  return (measure.isVarying || (!isDue && measure.source !== "read")) && isFew(writes);
}

function isEvident(evidence: Evidence, measure: Measure, trial: RelatedTrial, found: Difference): boolean {
  const { due, needs, columns = [] } = found;
  if (measure.isCountedColumn) return true;
  // A listed table includes its columns, except bookkeeping columns.
  if (measure.isCounted) return columns.length === 0 && needs !== "state-name" && !measure.mayBeVersion;
  if (needs !== "plain-name" || measure.kind === "count" || mayBePerDelivery(evidence, measure, trial, due))
    return false;
  const surplus = minus(measure.valueIn(trial), measure.valueIn(due));
  // The increment of a scheduled run covers several items.
  const isStep = (step: number): boolean =>
    evidence.kind === "scheduled"
      ? step !== 0 && Number.isInteger(minus(step / surplus, 0))
      : Math.abs(step) === Math.abs(surplus);
  return surplus !== 0 && measure.steps.some(isStep) && measure.hasAmount;
}

/**
 * Whether the value may be a quota that counts every delivery. False if other trials repeated the same messages without
 * changing it.
 */
function mayBePerDelivery(evidence: Evidence, measure: Measure, trial: RelatedTrial, due: RelatedTrial): boolean {
  if (isKeyless(evidence.kind)) return false;
  const repeatedIn = ({ sent }: RelatedTrial) => sent.filter((member, at) => sent.indexOf(member) < at);
  const right = evidence.trials.filter((one) => measure.isEqual(one, due));
  return repeatedIn(trial).some((member) => !right.some((one) => repeatedIn(one).includes(member)));
}

function isNamedAsEffect(evidence: GroupEvidence, measure: Measure, { needs, columns = [] }: Difference): boolean {
  const nameOf = (one: Measure): string => evidence.siteOf(one).column ?? "";
  const table = senseOfTable(evidence.siteOf(measure).place);
  // Ignores columns that copy the message, so that an amount in them does not make an inbox table count as an effect.
  const own = measure.columns.filter((one) => !one.has("envelope"));
  const isQuantity = table === "effect" || own.some((one) => senseOfColumn(nameOf(one)) === "quantity");
  if (isNamedAsBookkeeping(evidence, measure) || columns.some((one) => SORT.test(nameOf(one)))) return false;
  if (!measure.isCounted && (measure.has("envelope") || ["keys", "log", "housekeeping"].includes(table))) return false;
  if (needs === "state-name") return STATE.test(nameOf(measure)) || isQuantity;
  if (measure.isCounted) return true;
  if (needs === "answer" || (evidence.mayBeLog(measure) && !(isQuantity && evidence.sameFacts))) return false;
  if (isQuantity) return columns.length < 2;
  if (needs === "quantity-name") return false;
  const mayBeLog = table === "maybe-log" && measure.kind === "count" && evidence.hasOtherEffect(measure);
  return !mayBeLog && columns.every((one) => ORIGIN.test(nameOf(one)));
}

/**
 * Whether a numeric column is named like a counter or a version. A time such as `expires_at` counts as state instead.
 */
function isNamedAsBookkeeping(evidence: GroupEvidence, measure: Measure): boolean {
  const numbers = evidence.trials.map((trial) => measure.valueIn(trial)).filter((one) => typeof one === "number");
  const isTime = measure.has("hours") || numbers.some((one) => one > EPOCH_SECONDS_MIN);
  return numbers.length > 0 && !isTime && senseOfColumn(evidence.siteOf(measure).column ?? "") === "bookkeeping";
}
