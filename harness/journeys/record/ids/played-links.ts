/**
 * Finds out by experiment which row a small id in a request refers to, if several tables have a row with that id.
 *
 * Take a request with `"item": 3`, where both `products` and `orders` have a row 3.
 * The request is first sent with the unused id 97, so that some of its writes no longer happen.
 * Then row 3 of each table in turn gets the id 97. If the writes happen again, the field refers to that table.
 */
import { requestFor } from "../../../http/actions/action.ts";
import type { Slot } from "../../../http/actions/slots.ts";
import { slotsIn, templatesOf } from "../../../http/actions/templates.ts";
import { isAmountSlot, isDistinct, likenessOf } from "../../../http/actions/value-sources.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { type Checkpoint, changedRows, tablesIn, withCells } from "../../play/state/checkpoint.ts";
import { type ProbeSetting, sendCopy } from "../identity/probe.ts";
import { exchangeOf } from "../journey-actions.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { sequenceOf } from "../record-test.ts";

/** Ids to try in place of the real one. They fit every integer type, and do little harm if the field is a quantity. */
const SPARE_IDS = ["97", "113", "127"];

/**
 * Sets `links` on each request: the tables to which its ambiguous ids refer.
 * The experiments that find those tables leave the stores in an undefined state.
 */
export async function withPlayedLinks(
  setting: ProbeSetting,
  all: readonly JourneyRequest[],
): Promise<readonly JourneyRequest[]> {
  const { dependencies = {} } = setting.service.target.file;
  const byShape = new Map<string, Map<string, string | null | undefined>>();
  for (const one of all) {
    if (one.changes.length === 0 || one.answer === "untested" || meantStatus(one.response) >= 400) continue;
    // Skip a request that calls the user's own mock, because that mock's state cannot be restored.
    if (one.dependencies.some((name) => dependencies[name]?.forward !== undefined)) continue;
    const links = byShape.get(one.shape) ?? new Map();
    byShape.set(one.shape, links);
    const slots = slotsIn(one.request).filter((slot) => /^\d+$/.test(slot.value) && !isDistinct(slot.value));
    for (const slot of slots) {
      if (links.has(slot.name) || isAmountSlot(slot) || slot.value === one.key) continue;
      const tables = doubtfulTables(one, slot, sequenceOf(one, all));
      if (tables.length > 0) links.set(slot.name, await tableNamedBy(setting, one, slot, tables));
    }
  }
  return all.map((one) => ({ ...one, links: byShape.get(one.shape) }));
}

/** Lists the tables to which an ambiguous id may refer, likeliest first. Empty if the id is not ambiguous. */
function doubtfulTables(one: JourneyRequest, slot: Slot, sequence: readonly JourneyRequest[]): readonly string[] {
  const rows = exchangeOf(one, sequence.slice(0, sequence.indexOf(one))).rowsWithId(slot.value);
  if (rows.every(({ createdIn, isCertain }) => isCertain || createdIn === undefined)) return [];
  if (rows.length === 1 && slot.kind === "path") return [];
  const rankOf = ({ table, isChanged }: (typeof rows)[number]) => 2 * likenessOf(slot.name, table) + Number(isChanged);
  return rows.toSorted((first, second) => rankOf(second) - rankOf(first)).map(({ table }) => table);
}

/**
 * Finds the table to which a number refers. Null if it refers to no row, and undefined if the experiment cannot tell.
 */
async function tableNamedBy(setting: ProbeSetting, one: JourneyRequest, slot: Slot, places: readonly string[]) {
  const tables = tablesIn(one.before);
  const spare = SPARE_IDS.find((id) => places.every((place) => !tables.get(place)?.rows.has(id)));
  if (spare === undefined) return undefined;
  const copy = withSlot(one.request, slot, spare);
  // Compare only the writes before the response, because this experiment does not wait for background jobs.
  const early = changedRows(one.before, one.responded).map(({ place }) => place);
  const prompt = one.changes.filter(({ place }) => early.includes(place) && !one.ofJobs?.includes(place));
  const play = async (from: Checkpoint) => {
    const { isSuccess, changes, end } = await sendCopy(setting, one, copy, from, false);
    const done = prompt.filter(({ place, kind }) => changes.some((it) => it.place === place && it.kind === kind));
    return { work: isSuccess ? Math.min(done.length, changes.length) : 0, changes, end };
  };
  const without = await play(one.before);
  if (without.work === prompt.length) {
    // The request made all its writes even with the unused id, which suggests that the field refers to no row.
    // But if the service stored that id, we cannot tell, because it may store a reference without checking that the row
    // exists.
    const isStored = changedRows(one.before, without.end).some(({ after }) =>
      Object.values(after ?? {}).includes(spare),
    );
    return !isStored && setting.target.noise.isEqual(without.changes, one.changes) ? null : undefined;
  }
  for (const place of places) {
    const moved = withCells(one.before, { place, id: slot.value }, { [String(tables.get(place)?.key)]: spare });
    // Test with `rewrite` whether the database accepts the row's new id, before `play` restores that state.
    // A constraint may reject the id, and a failed restore would restart the service.
    if ((await setting.target.state.rewrite(() => moved)) && (await play(moved)).work > without.work) return place;
  }
  return undefined;
}

function withSlot(request: HttpRequest, { name, value }: Slot, other: string): HttpRequest {
  const templates = templatesOf(request, (slot) => (slot.name === name && slot.value === value ? [other] : undefined));
  return requestFor({ ...templates, signer: undefined, takes: [], constants: [] }, new Map()) ?? request;
}
