/** Preconditions that the recorded statements must meet before a repair may suggest changing them. */
import { parseJson } from "../../../core/json.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { takesLock } from "../../../model/text/sql.ts";
import { isFunction, isLasting, rowsOf } from "../../../report/trace/timeline.ts";
import { bodyOf, isBefore, statusOf } from "./attempts.ts";
import type { Incident } from "./incident.ts";
import { effectTest, type Statement, statementsBy } from "./key-steps.ts";
import { wrongSitesOf } from "./repairs/stores.ts";
import { statementsOf, tableOf, writesOf } from "./statements.ts";

/** Whether the key, the effect, and the wrong writes are in at most one SQL database. */
export function staysInOneDatabase(incident: Incident): boolean {
  const writes = writesOf(incident);
  const tables = writes.map((one) => tableOf(one)?.split(".").at(-1));
  const isSeen = (site: string): boolean => site.split(/[./]/).some((name) => tables.includes(name));
  // If a write was never seen in a fault-free request, its database is unknown.
  const hasUnseenWrite = writes.length === 0 || !wrongSitesOf(incident).every(isSeen);
  if (hasUnseenWrite && incident.history.trace?.hasSeveralDatabases) return false;
  const wrong = wrongSitesOf(incident).flatMap((site) => site.split(/[./]/));
  const databases = writes
    .filter((one) => one.hasKey || one.isEffect || wrong.includes(tableOf(one)?.split(".").at(-1) ?? ""))
    .flatMap(({ database }) => (database === undefined || database.startsWith("redis") ? [] : database));
  return new Set(databases).size <= 1;
}

/** Whether one transaction can hold the writes. That needs recorded statements, because counts alone do not show it. */
export function fitsOneTransaction(incident: Incident): boolean {
  return statementsOf(incident).length > 0 && staysInOneDatabase(incident);
}

/**
 * Whether the retry was treated as a new request: it got a similar response, found no earlier work, and committed a
 * write again.
 */
export function missesRetry(incident: Incident): boolean {
  const { history, first, successes } = incident;
  const retry = successes.findLast((one) => isBefore(first, one));
  if (retry === undefined || !isSuccess(history, first)) return true;
  if (statusOf(first) !== statusOf(retry) || fieldsOf(bodyOf(first)) !== fieldsOf(bodyOf(retry))) return false;
  const [before, again] = [statementsBy(incident, [first]), statementsBy(incident, [retry])];
  if (!isWhole(incident) || !before.some(isLasting)) return true;
  const twinOf = ({ step }: Statement) => again.find((one) => one.step.text === step.text);
  const firstUse = before.find(({ step }) => step.hasKey && step.reads.length + step.writes.length > 0);
  if (firstUse && isEmpty(firstUse) !== isEmpty(twinOf(firstUse) ?? firstUse)) return false;
  // A retry that missed its key may update the row that the first request inserted. So compare tables instead of
  // statement texts.
  const hasMissedKey = firstUse !== undefined && isEmpty(firstUse);
  const isRepeated = (one: Statement): boolean =>
    again.some(
      (other) =>
        isLasting(other) &&
        (hasMissedKey ? other.step.writes.join() === one.step.writes.join() : other.step.text === one.step.text),
    );
  const effects = before.filter(isLasting).filter(effectTest(incident));
  return (effects.length > 0 ? effects : before).some(isRepeated);
}

/** Whether a request or a job reads, without a lock, a table that is also written. A database function may do both. */
export function readsWithoutLock(incident: Incident): boolean {
  const steps = incident.history.trace?.steps.filter((step) => step.type === "statement") ?? [];
  if (!isWhole(incident) || steps.length === 0) return true;
  const written = steps.flatMap(({ writes }) => writes);
  return steps.some(
    (step) =>
      isFunction(step) ||
      (!takesLock(step.text) &&
        /^(?!update|insert|delete)|\bselect\b/.test(step.text) &&
        step.reads.some((one) => written.includes(one))),
  );
}

/** Whether the trace is complete. If not, only the control experiments decide. */
function isWhole({ history: { trace } }: Incident): boolean {
  return trace?.hasStatements === true && !trace.isCut && trace.unseen === undefined;
}

function isEmpty({ step }: Statement): boolean {
  return step.hasFailed === true || rowsOf(step) === 0;
}

/** The names of the outermost fields of a JSON object. */
function fieldsOf(body: string): string {
  const json = parseJson(body);
  return typeof json === "object" && json !== null && !Array.isArray(json) ? Object.keys(json).sort().join() : "";
}
