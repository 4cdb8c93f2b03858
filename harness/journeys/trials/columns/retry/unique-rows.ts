/**
 * Looks for signs that a request without a key must not insert its row twice, although the row has no amount. A second
 * comment is normal, but a second booking of one time slot is not. The run asks the user only if it finds a sign.
 */

import { grouped } from "../../../../core/grouped.ts";
import { snakeCased } from "../../../../core/snake-cased.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { startsWithDate } from "../../../../model/text/dates.ts";
import { changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { isNamedAsId, isRandom, objectIdsOf } from "../../../record/identity/client-ids.ts";
import type { RequestPart } from "../../../record/identity/request-parts.ts";
import { partsOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { cellsNamedBy } from "../../experiments/requests/named-rows.ts";
import { haveOneUser } from "../../experiments/requests/variants.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { join, laterThan } from "../../journey-route.ts";

/** How many recorded requests per route are sent to see whether a duplicated row breaks the routes that read it. */
const READERS_MAX = 2;
const NAME_WORDS_MAX = 2;

export async function noteUniqueRow(route: JourneyRoute): Promise<void> {
  const { request, run, requests, baselines, comparison } = route;
  const { facts, judge, name, records } = run;
  if (
    facts.repeat?.effect !== "runs-again" ||
    requests.named(name).onceBy ||
    facts.answer ||
    judge.questionedChange(run.record())
  )
    return;
  const [once, twice] = [await baselines.of([name]), await baselines.of([name, name])];
  const doubled = comparison
    .differences(twice.trial.end.changes, once.trial.end.changes)
    .flatMap(({ side, change }) =>
      side === "extra" && change.kind === "insert" && !change.expires ? change.place : [],
    );
  for (const place of new Set(doubled)) {
    // Check a table that looks like a log too, if the request writes no other table.
    // Its name may mislead: in a yoga studio's service, `sessions` may hold the bookings.
    const because = records.includes(place)
      ? run.writesOnlyRecords && !facts.ofEachRequest?.includes(place)
        ? sentSlotIn(request)
        : undefined
      : (signOfUniqueRow(request, place) ?? (await brokenReader(route, place)));
    if (because === undefined) continue;
    facts.uniqueRow = { place, because };
    return;
  }
}

function sentSlotIn({ request, route }: JourneyRequest): string | undefined {
  const slot = partsOf(request, route).find((one) => one.place === "field" && isFuture(one));
  return slot && `both rows book the same ${slot.name}`;
}

function isFuture({ value }: { readonly value: unknown }): boolean {
  return startsWithDate(String(value)) && Date.parse(String(value)) > Date.now();
}

function signOfUniqueRow(request: JourneyRequest, place: string): string | undefined {
  const changed = changedRows(request.before, request.settled);
  // Skip a request that also updates a row, because its inserted row is probably a history entry for that update.
  if (changed.some(({ before }) => before !== undefined) && request.request.method !== "POST") return undefined;
  if (request.request.method === "PUT") return "HTTP lets clients and proxies retry a PUT";
  const row = Object.entries(changed.find((one) => one.place === place && one.before === undefined)?.after ?? {});
  const isStored = ({ value }: RequestPart): boolean => row.some(([, cell]) => cell === String(value));
  const id = objectIdsOf(request).find((one) => (isNamedAsId(one) || isRandom(one)) && isStored(one));
  if (id) return `both rows have the same ${id.name}`;
  const fields = partsOf(request.request, request.route).filter((one) => one.place === "field");
  const stored = cellsNamedBy(request).map((one) => ({ name: one.column, value: one.cell }));
  // Two equal rows with a future date suggest a double booking. But a request with free text may only be a comment on
  // something like a future concert. For such a request, use only the dates that it sends, and ignore stored dates.
  const hasText = fields.some(({ value }) => String(value).split(" ").length > NAME_WORDS_MAX);
  const slot = [...fields, ...(hasText ? [] : stored)].find(isFuture);
  if (slot) return `both rows book the same ${slot.name}`;
  const tables = tablesIn(request.before);
  const isLink = (name: string, value: string): boolean =>
    /._id$/.test(snakeCased(name)) ||
    (tables.get(place)?.types?.[name] === "id" && !tables.get(place)?.key.includes(name)) ||
    (!isNumeric(value) && [...tables.values()].some(({ rows }) => rows.has(value)));
  const linked = row.filter(([column, value]) => value !== null && isLink(column, value));
  const links = linked.map(([column]) => column);
  const hasContent = fields.some(
    ({ name, value }) => !/(^|_)id$/.test(snakeCased(name)) && linked.every(([, cell]) => cell !== String(value)),
  );
  return links.length > 1 && !hasContent && request.changes.length === 1
    ? `both rows link the same ${links.join(" and ")}`
    : undefined;
}

/** Finds a later request of the test that expects one row, and so gets a server error once the row exists twice. */
async function brokenReader(route: JourneyRoute, place: string): Promise<string | undefined> {
  if (route.plays.losesMemory) return undefined;
  const readers = laterThan(route).filter(
    (one) => one.reads.includes(baseNameOf(place)) && one.response.status < 400 && one.answer !== "untested",
  );
  // Prefer the same user's requests, because those of other users seldom read this row.
  const isOwn = (one: JourneyRequest): number => Number(haveOneUser(one, route.request));
  const tried = [...grouped(readers, (one) => one.route).values()].flatMap((same) =>
    route.run.candidates.cut(
      same.toSorted((one, other) => isOwn(other) - isOwn(one)),
      {
        situation: "retry",
        most: READERS_MAX,
        what: "requests of each route that reads a repeated row",
        idOf: (one) => `${one.name} after a second row in ${place}`,
      },
    ),
  );
  for (const reader of tried) {
    const initialState = `before ${join(route, reader)}`;
    route.checkpoints.set(initialState, reader.before);
    const statusAfter = async (first: readonly string[]): Promise<number> =>
      (await route.baselines.of([...first, reader.name], { story: initialState })).trial.end.responses.at(-1)?.status ??
      0;
    const status = await statusAfter([route.name]);
    if (status >= 500 && (await statusAfter([])) < 400) return `${reader.route} then gets ${status}`;
  }
  return undefined;
}
