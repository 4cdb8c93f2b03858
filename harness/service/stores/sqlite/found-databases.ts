/**
 * Saves and restores all SQLite files in a folder as one store. It searches each time, because a service may create a
 * file at any time.
 */
import { statSync } from "node:fs";
import { messageOf } from "../../../core/fail.ts";
import type { RestorableStore, StoreState } from "../../../model/run/store-state.ts";
import { readJoined, writeJoined } from "../joined-state.ts";
import { namedStore } from "../named-store.ts";
import { TooManyRows } from "../row-budget.ts";
import { RestorableFile } from "./restorable.ts";

type Search = () => Promise<readonly { readonly path: string; readonly name: string }[]>;

interface Options {
  readonly owners: Map<string, string>;
  readonly signal: AbortSignal;
  readonly scratch: string | undefined;
  readonly logsWrites: boolean;
}

export class FoundDatabases implements RestorableStore {
  readonly #search: Search;
  readonly #options: Options;
  /** The stores by path. Null means that the file cannot be read. */
  readonly #stores = new Map<string, Promise<RestorableStore | null>>();
  readonly #failures = new Map<string, string>();
  readonly #openedMs = Date.now();

  constructor(search: Search, options: Options) {
    this.#search = search;
    this.#options = options;
  }

  /** Messages about the files that cannot be restored. Only files that have changed are reported. */
  get unrestored(): readonly string[] {
    const isWritten = (path: string) => (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) > this.#openedMs;
    return [...this.#failures].flatMap(([path, sentence]) => ([path, `${path}-wal`].some(isWritten) ? sentence : []));
  }

  async read(): Promise<StoreState> {
    return readJoined(await this.#present());
  }

  async write(state: StoreState): Promise<void> {
    await writeJoined(await this.#present(), state);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const store of this.#stores.values()) await (await store)?.[Symbol.asyncDispose]();
  }

  async #present(): Promise<ReadonlyMap<string, RestorableStore>> {
    const present = new Map<string, RestorableStore>();
    for (const { path, name } of await this.#search()) {
      if (!this.#stores.has(path)) this.#stores.set(path, this.#open(path, name));
      const store = await this.#stores.get(path);
      // The name is the same in every environment, and the path is not.
      if (store) present.set(name, store);
    }
    return present;
  }

  async #open(path: string, name: string): Promise<RestorableStore | null> {
    const { owners, signal, scratch, logsWrites } = this.#options;
    const store = namedStore(name, new RestorableFile(path, signal, scratch, logsWrites), owners);
    try {
      await store.read();
      return store;
    } catch (error) {
      await store[Symbol.asyncDispose]();
      const fix =
        error instanceof TooManyRows ? "" : ": check that another process can open the file while the service runs";
      this.#failures.set(path, `${name} is not restored, because Idemproof ${messageOf(error)}${fix}`);
      return null;
    }
  }
}
