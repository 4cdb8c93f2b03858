/**
 * For `--since`: tracks which newly added function calls in the service's code have run, in any environment.
 *
 * Each environment gets a folder that it shares with the hook in the service's processes. There, `calls.json` lists the
 * calls. The file `states` holds two arrays, each with one byte for each call. The first array marks the calls that
 * need no more watching. The second marks the calls whose code a process has loaded. A process writes each byte
 * immediately, so nothing is lost if it is killed.
 */
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { onceFor } from "../../core/once-for.ts";
import { orElse } from "../../core/or-else.ts";
import type { CallRuns, NewCalls, WatchedCall } from "../../model/target/selection.ts";

const DONE = { ran: 1, dropped: 2 };

export class CallWatch {
  static readonly of = onceFor(({ all }: Pick<NewCalls, "all">) => new CallWatch(all));
  readonly #calls: readonly WatchedCall[];
  readonly #files = new Set<string>();
  readonly #ran = new Set<number>();
  readonly #watched = new Set<number>();
  #wanted: ReadonlySet<number> | undefined;

  private constructor(calls: readonly WatchedCall[]) {
    this.#calls = calls;
  }

  /** Prepares the folder of one environment. Dispose of the result before the folder is removed. */
  addFolder(folder: string): Disposable {
    const file = join(folder, "states");
    mkdirSync(folder);
    writeFileSync(join(folder, "calls.json"), JSON.stringify(this.#calls));
    writeFileSync(file, Buffer.alloc(2 * this.#calls.length));
    this.#files.add(file);
    this.#dropIn(file);
    return {
      [Symbol.dispose]: () => {
        this.#collect();
        this.#files.delete(file);
      },
    };
  }

  get runs(): CallRuns {
    this.#collect();
    return { ran: new Set(this.#ran), watched: new Set(this.#watched) };
  }

  /** Marks these calls as having run. `--resume` uses this for the calls that ran before the interruption. */
  addRan(ids: readonly number[]): void {
    for (const id of ids) this.#ran.add(id);
  }

  /** Tells the service's processes to watch only the calls with these ids, because watching slows Python down. */
  keepOnly(ids: readonly number[]): void {
    this.#collect();
    this.#wanted = new Set(ids);
    for (const file of this.#files) this.#dropIn(file);
  }

  #dropIn(file: string): void {
    const descriptor = openSync(file, "r+");
    for (const id of this.#calls.keys())
      if (this.#ran.has(id) || this.#wanted?.has(id) === false)
        writeSync(descriptor, Buffer.of(DONE.dropped), 0, 1, id);
    closeSync(descriptor);
  }

  #collect(): void {
    for (const file of this.#files) {
      // An interrupted run may have removed the folder.
      const states = orElse(() => readFileSync(file), Buffer.of());
      for (const id of this.#calls.keys()) {
        if (states[id] === DONE.ran) this.#ran.add(id);
        if (states[this.#calls.length + id]) this.#watched.add(id);
      }
    }
  }
}
