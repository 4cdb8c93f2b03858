/** What the experiments of a `--url` run work with, and what they return. */

import type { Headers } from "../../../model/target/operation.ts";
import type { Target } from "../../../model/target/target.ts";
import type { PagedList } from "../../probes/list/paged-list.ts";
import type { Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";

export interface Lesson {
  readonly target: Target;
  readonly notes: readonly string[];
}

/** Sends the request that `target` describes. `operation` names the operation, and so determines its key. */
export type Send = (target: Target, operation: string, sender?: Sender) => Promise<Sent>;

/** Who sends a request, if that is not the first user with the usual headers and a key. */
interface Sender {
  readonly caller?: string;
  readonly key?: null;
  readonly headers?: Headers | undefined;
}

export interface Setting {
  readonly stage: Stage;
  readonly list: PagedList;
  readonly send: Send;
}
