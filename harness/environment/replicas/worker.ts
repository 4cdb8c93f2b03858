/** A process of the target that is no replica: one of `start.beside`, or a service of its compose file. */

import type { TargetFile } from "../../model/target/target.ts";
import type { StoreProxy } from "../../store-proxy/store-proxy.ts";
import type { KeptProcess } from "../process/reaper.ts";
import type { SupervisedProcess } from "../process/supervised-process.ts";
import type { Names } from "../start/target-command.ts";

interface WorkerProcess {
  /** The process that runs now, or that ran last. */
  readonly process: KeptProcess;
  readonly lastFailure?: SupervisedProcess["lastFailure"];
  /** Its supervisor starts it again at once, and does not count this end as a failure. */
  kill(): Promise<void>;
}

export interface WorkerName {
  /** Such as `mailer`, or `mailer.2` for its second copy. */
  readonly name: string;
  /** As the target file or the compose file has it. */
  readonly given: string;
}

export interface RoutedWorker extends WorkerName {
  /** Null: none of its statements can be held. */
  readonly proxy: StoreProxy | null;
  /** Replace those of the environment. */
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
