/**
 * Finds the requests of a scheduler by experiment. Such a task finds its own work.
 *
 * Take `POST /lauf` without a user or an input. It bills the subscription that the test has created. Its repeat succeeds
 * and bills nothing, and so does a run before that subscription exists. A checkout would be refused there.
 */

import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { snakeCased } from "../../core/snake-cased.ts";
import { fieldsOf, headersOf } from "../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../model/run/state-changes.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import { mayNameId, RANDOM_ID } from "../../model/text/ids.ts";
import { changedRows, tablesIn } from "../play/state/checkpoint.ts";
import { isCredentialOf } from "./credential-headers.ts";
import { idFieldsOf } from "./id-fields.ts";
import { type ProbeSetting, probeOf } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";
import type { TaskEvidence } from "./task-evidence.ts";

/** Such a name raises a question if the experiment does not show a task. */
const TASK_NAME = /(^|_)(cron|job|run|tick|sweep|dispatch|drain|reconcile|flush|worker|relay|poll|sync|process)s?($|_)/;
/** A period, a time, or a switch says which work is due, and names no object. */
const OPTION = /^(\d{4}-\d\d($|-\d\d)|true$|false$)/;

/** Later recordings and further environments reuse the results, so that all of them agree. */
const evidenceOf = onceFor((_: JourneyFile) => new Map<string, TaskEvidence>());

/** The stores are then in an undefined state. */
export async function withScheduledTasks(
  setting: ProbeSetting,
  file: JourneyFile,
  all: readonly JourneyRequest[],
): Promise<readonly JourneyRequest[]> {
  const known = evidenceOf(file);
  const isOpen = ({ sender, onceBy }: JourneyRequest): boolean => !sender && (!onceBy || onceBy === "owner");
  for (const [route, same] of grouped(all.filter(isOpen), (one) => one.route)) {
    if (known.has(route)) continue;
    const shown = same.every((one) => mayBeTask(one, all)) ? await measure(setting, same, all) : {};
    const isNamed = !shown.isScheduled && same.every(isNamedAsTask);
    if (!known.has(route)) known.set(route, isNamed ? { isScheduled: true, isOnlyNamedAsTask: true } : shown);
  }
  return all.map((one) => (isOpen(one) ? { ...one, ...known.get(one.route) } : one));
}

/** Whether the request has neither an input nor the credential of a user. */
export function mayBeTask(one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const own = headersOf(one.request).filter(([name]) => isCredentialOf(one, name));
  const sendsIt = ({ request }: JourneyRequest): boolean =>
    own.some(([name, value]) => request.headers[name.toLowerCase()] === value);
  return !hasInput(one) && !all.some((other) => sendsIt(other) && hasInput(other));
}

/** A number that no written row holds is an option, such as the size of a batch. */
const hasInput = onceFor(({ request, route, key, before, settled }: JourneyRequest): boolean => {
  const values = [...fieldsOf(request).values()].filter((value) => !OPTION.test(value));
  if (key !== undefined || route.includes(":id") || !values.every(isNumeric)) return true;
  return changedRows(before, settled).some((row) =>
    Object.values({ ...row.before, ...row.after }).some((cell) => cell !== null && values.includes(cell)),
  );
});

async function measure(
  setting: ProbeSetting,
  same: readonly [JourneyRequest, ...JourneyRequest[]],
  all: readonly JourneyRequest[],
): Promise<TaskEvidence> {
  const request = same.find(({ changes }) => changes.length > 0) ?? same[0];
  const isRead = request.request.method === "GET";
  if (request.response.status >= 300 || request.answer === "untested") return {};
  // A task that had nothing to do matters only if it repairs a trial, which then is the experiment.
  if (request.changes.length === 0) return { isScheduled: !isRead };
  if (!writesAboutStoredRows(request, isRead)) return {};
  const probe = await probeOf(setting, request);
  if (probe?.repeat.isSuccess) {
    const first = all.find(({ inSuite }) => inSuite?.sequence === request.inSuite?.sequence) ?? request;
    const early = await probe.send(request.request, first.before);
    const writes = request.changes.map(({ kind, place }) => `${kind} ${place}`);
    const handlesSeveral = new Set(writes).size < writes.length;
    if (early.isSuccess && (handlesSeveral || !probe.hasRun(early))) return { isScheduled: true };
  }
  const { response, before, settled } = request;
  const createsObject = "set-cookie" in response.headers || idFieldsOf(response.body.text, before, settled).length > 0;
  return isRead || createsObject ? {} : { findsOwnWork: true };
}

/** A read may fill a cache with rows about stored ones, so only its updates count. */
function writesAboutStoredRows({ before, settled, changes }: JourneyRequest, isRead: boolean): boolean {
  const tables = [...tablesIn(before).values()];
  const isId = (cell: string | null): boolean => cell !== null && tables.some(({ rows }) => rows.has(cell));
  return changedRows(before, settled).some(
    (row) =>
      changes.some(({ place, expires }) => place === row.place && !expires) &&
      (row.before !== undefined || (!isRead && Object.values(row.after ?? {}).some(isId))),
  );
}

function isNamedAsTask({ request, route, before, settled }: JourneyRequest): boolean {
  const fields = [...fieldsOf(request)];
  if (route.includes(":id") || !TASK_NAME.test(snakeCased(route))) return false;
  const ids = fields.flatMap(([name, value]) => (mayNameId(name) || value.match(RANDOM_ID) ? value : []));
  const namesRow = changedRows(before, settled).some((row) => row.before !== undefined && ids.includes(row.id));
  return (fields.length === 0 || /run|cron|internal/.test(route)) && !namesRow;
}
