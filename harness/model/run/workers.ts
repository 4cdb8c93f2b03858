/** What the main process of a run and its workers tell each other. A worker is a shard that the run starts itself. */

import type { Event } from "./event.ts";
import type { CellCount } from "./progress.ts";
import type { RouteChoice } from "./route-choice.ts";
import type { RouteGroup } from "./route-group.ts";
import type { ProgressEntry } from "./saved-progress.ts";

export type WorkerMessage =
  | { readonly type: "event"; readonly event: Event }
  | { readonly type: "progress"; readonly entries: readonly ProgressEntry[] }
  | { readonly type: "count"; readonly count: CellCount }
  | { readonly type: "failure"; readonly group: RouteGroup }
  | {
      /** The last message. A worker that exits without sending it counts as lost. */
      readonly type: "end";
      /** Why the worker has not finished its trials. */
      readonly error?: string;
      /** The environment variables that each reproduction script needs, by the reference of its trial. */
      readonly variables: readonly (readonly [string, Readonly<Record<string, string>>])[];
    };

export interface RunningWorker {
  /** Such as `worker 2`. The main process is worker 1. */
  readonly name: string;
  /** Resolves after the last message. If the worker was lost, it resolves to the cause. */
  readonly ended: Promise<string | undefined>;
  /** Asks the worker to send what it has, and to stop. */
  stop(): void;
}

export interface Workers {
  /** How many processes should share this many routes. `obstacle` says why copies of the service would collide. */
  countFor(routes: number, obstacle: string | undefined): number;
  start(chosen: RouteChoice, onMessage: (message: WorkerMessage) => void): RunningWorker;
  /** Writes an event of a worker to the history. */
  record(event: Event): void;
}
