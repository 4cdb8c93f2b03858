/**
 * Wraps one of several stores. The wrapper makes table names unique across stores, names the store in errors, and runs
 * calls one at a time.
 */
import { messageOf } from "../../core/fail.ts";
import { SerialQueue } from "../../core/serial-queue.ts";
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";
import { TooManyRows } from "./row-budget.ts";

/**
 * All stores share `owners`. The first store that uses a table or counter name keeps it. Other stores add their prefix
 * to that name.
 */
export function namedStore(
  name: string,
  store: RestorableStore,
  owners: Map<string, string>,
  prefix = name,
): RestorableStore {
  const ownNames = new Map<string, string>();
  const shown = (own: string): string => {
    if (!owners.has(own)) owners.set(own, name);
    if (owners.get(own) === name) return own;
    ownNames.set(`${prefix}.${own}`, own);
    return `${prefix}.${own}`;
  };
  const withShownNames = (all: ReadonlyMap<string, string>) =>
    new Map([...all].map(([counter, table]) => [shown(counter), shown(table)]));
  const own = (unique: string): string => ownNames.get(unique) ?? unique;
  const queue = new SerialQueue();
  const inTurn = <Value>(verb: string, work: () => Promise<Value>): Promise<Value> =>
    queue.run(work).catch((cause: unknown) => {
      const message = `could not ${verb} ${name} (${messageOf(cause)})`;
      throw cause instanceof TooManyRows
        ? new TooManyRows(cause.code, message, { cause })
        : new Error(message, { cause });
    });
  let last: StoreState | undefined;
  const kept = (read: StoreState): StoreState => {
    const state = renamed(read, shown);
    // Reuse unchanged maps, because a long test has thousands of checkpoints and most of them change nothing.
    last = {
      ...state,
      tables: orEqual(state.tables, last?.tables),
      counters: orEqual(state.counters, last?.counters),
      ...(state.idTables && { idTables: orEqual(withShownNames(state.idTables), last?.idTables) }),
    };
    return last;
  };
  const writeAndRead = store.writeAndRead?.bind(store);
  return {
    read: () => inTurn("read", () => store.read()).then(kept),
    ...(writeAndRead && {
      writeAndRead: (state) => inTurn("restore", () => writeAndRead(renamed(state, own))).then(kept),
    }),
    write: (state) => inTurn("restore", () => store.write(renamed(state, own))),
    [Symbol.asyncDispose]: () => store[Symbol.asyncDispose](),
  };
}

function renamed(state: StoreState, nameOf: (name: string) => string): StoreState {
  const each = <Value>(all: ReadonlyMap<string, Value>) => new Map([...all].map(([name, one]) => [nameOf(name), one]));
  return { ...state, tables: each(state.tables), counters: each(state.counters) };
}

function orEqual<Value>(fresh: ReadonlyMap<string, Value>, old: ReadonlyMap<string, Value> | undefined) {
  return old?.size === fresh.size && [...fresh].every(([name, value]) => old.get(name) === value) ? old : fresh;
}
