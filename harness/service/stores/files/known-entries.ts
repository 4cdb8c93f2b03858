/** Remembers a file's entries, such as its lines, and computes the inserts, updates, and deletes between two reads. */
import { isDeepStrictEqual } from "node:util";
import type { Values } from "../changes/change-log.ts";
import type { Entry } from "./entries.ts";

export interface EntryChange {
  readonly list: string;
  readonly before: Values | null;
  readonly after: Values | null;
}

export const ENTRY_COLUMN = "(entry)";

let serial = 0;

export class KnownEntries {
  size = 0;
  #byKey = new Map<string, Entry[]>();

  has(entry: Entry): boolean {
    return this.#byKey.has(entry.key);
  }

  add(entries: readonly Entry[]): EntryChange[] {
    return entries.map((given) => {
      serial += 1;
      return { list: given.list ?? "", before: null, after: this.#keep(given, `#${serial}`) };
    });
  }

  replaceBy(entries: readonly Entry[]): EntryChange[] {
    const left = this.#byKey;
    this.forget();
    const written = entries.flatMap((entry) => {
      const old = left.get(entry.key)?.shift();
      if (old === undefined) return this.add([entry]);
      const after = this.#keep(entry.isMutable ? entry : old, old.values[ENTRY_COLUMN] ?? "");
      return isDeepStrictEqual(old.values, after) ? [] : [{ list: entry.list ?? "", before: old.values, after }];
    });
    const gone = [...left.values()].flat().map(({ list = "", values }) => ({ list, before: values, after: null }));
    return [...gone, ...written];
  }

  forget(): void {
    [this.#byKey, this.size] = [new Map(), 0];
  }

  #keep(given: Entry, id: string): Values {
    const entry = { ...given, values: { ...given.values, [ENTRY_COLUMN]: id } };
    if (this.#byKey.get(entry.key)?.push(entry) === undefined) this.#byKey.set(entry.key, [entry]);
    this.size += 1;
    return entry.values;
  }
}
