/**
 * Checks that the large ids which Idemproof gives each table (spread ids) do not hide a defect. A service may truncate
 * an id to build a unique number: `lpad(id::text, 4, '0')` gives 1071 for both 10713 and 10714. The database would then
 * refuse each duplicate, and a broken route would pass.
 *
 * So a request that fills a unique column is sent again with the next ids. If the column gets the same value, the
 * request is also sent with the default ids. A different value there shows that the spread ids cause the collision.
 */
import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import { sendOnce } from "../../../http/burst/send-once.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import { QUIET_MS } from "../../play/service/waits.ts";
import { type Checkpoint, changedRows } from "../../play/state/checkpoint.ts";
import { isSpreadId } from "../../play/state/spread-ids.ts";
import { type Exchanged, PAUSES_MS, type RecordedTest } from "../record-test.ts";

/** Names a unique column that collides only with spread ids. If there is none, the stores end as the test left them. */
export async function columnWithCutIds(target: RestorableTarget, { exchanges, end }: RecordedTest) {
  const { dependencies = {} } = target.service.target.file;
  const tried = new Set<string>();
  for (const one of exchanges) {
    // Skip a request that calls the user's own mock, because that mock's state cannot be restored.
    if (one.dependencies.some((name) => dependencies[name]?.forward !== undefined)) continue;
    const own = [...uniqueValuesOf(one, one.before, one.settled)].filter(([column]) => !tried.has(column));
    if (own.length === 0) continue;
    for (const [column] of own) tried.add(column);
    await target.service.running.lineHook?.coverage?.end();
    const withNext = await valuesWith(target, one, (next) => next + 1n);
    const same = own.filter(([column, value]) => withNext.get(column) === value);
    if (same.length === 0) continue;
    const withUsual = await valuesWith(target, one, (_, first) => BigInt(first));
    const [column] = same.find(([column, value]) => (withUsual.get(column) ?? value) !== value) ?? [];
    if (column !== undefined) return column;
  }
  if (tried.size > 0) await target.state.restore(end, { keepsTimes: true });
  return undefined;
}

/** The values that the service generated for unique columns. Omits whole ids and text from the request. */
function uniqueValuesOf({ request }: Exchanged, from: Checkpoint, to: Checkpoint): ReadonlyMap<string, string> {
  const sent = JSON.stringify([request.path, request.headers]) + bodyTextOf(request);
  return new Map(
    changedRows(from, to).flatMap(({ place, table: { unique = [] }, before, after }) =>
      unique.flatMap((column) => {
        const value = after?.[column];
        const isMadeUp = value && value !== before?.[column] && !sent.includes(value) && !isSpreadId(to, value);
        return isMadeUp ? [[`${place}.${column}`, value] as const] : [];
      }),
    ),
  );
}

/** Sends a request on its checkpoint, with other counters. `first` is the default id of the table's first new row. */
async function valuesWith(target: RestorableTarget, one: Exchanged, nextOf: (next: bigint, first: number) => bigint) {
  const { running, signal, timeoutMs } = target.service;
  const states = one.before.states.map((state) => {
    const counters = new Map(state.counters);
    for (const [name, table] of state.idTables ?? []) {
      const [next, first] = [counters.get(name), one.before.spread?.usualFirsts.get(table)];
      if (next !== undefined && first !== undefined) counters.set(name, nextOf(next, first));
    }
    return { ...state, counters };
  });
  const from = await target.state.restore({ ...one.before, states }, { keepsTimes: true });
  await target.gate.asking(() => sendOnce(running.urls[0] as URL, one.request, { signal, timeoutMs }));
  await target.waits.drain(QUIET_MS);
  await target.waits.settle(changedRows(one.responded, one.settled).length > 0 ? PAUSES_MS.short : QUIET_MS);
  return uniqueValuesOf(one, from, await target.state.checkpoint());
}
