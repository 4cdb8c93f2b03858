/** A process of the target other than a replica: an entry of `start.beside`, or a service of its compose file. */

import type { TargetFile } from "../../model/target/target.ts";
import type { KeptProcess } from "../process/reaper.ts";
import type { SupervisedProcess } from "../process/supervised-process.ts";
import type { Names } from "../start/target-command.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";

interface WorkerProcess {
  /** The process that runs now, or that ran last. */
  readonly process: KeptProcess;
  readonly lastFailure?: SupervisedProcess["lastFailure"];
  onCrash?: SupervisedProcess["onCrash"];
  /** Kills the process. Its supervisor restarts it at once, and does not count a failure. */
  kill(): Promise<void>;
}

export interface WorkerName {
  /** The worker's unique name, such as `mailer`, or `mailer.2` for a second instance. */
  readonly name: string;
  /** The name in the target file or the compose file. */
  readonly given: string;
}

export interface RoutedWorker extends WorkerName {
  /** Null if the worker's statements cannot be held. */
  readonly proxy: StoreProxy | null;
  /** Placeholder values that override those of the environment. */
  readonly names: Names;
}

export interface Worker extends RoutedWorker {
  readonly supervised: WorkerProcess;
}

export function besideNamesOf({ start, work }: Pick<TargetFile, "start" | "work">): readonly WorkerName[] {
  return Object.keys(start?.beside ?? {}).flatMap((given) => [
    { name: given, given },
    ...(work?.several?.includes(given) ? [{ name: `${given}.2`, given }] : []),
  ]);
}
