/** The server that a program talks to during one round: the mock API that injects faults, or the proxy of `stutter`. */

import type { ApiResponse, PlacedFault } from "../../model/client/client-history.ts";
import type { KeyedRequest } from "../../service/processor/keyed-request.ts";
import type { Reaction } from "../../service/processor/processor-server.ts";
import type { Treated } from "../../service/processor/response-faults.ts";

export interface Handled extends Treated {
  readonly disturbance: PlacedFault | null;
  readonly apiAnswers?: readonly ApiResponse[];
}

export interface Counterpart {
  /** Whether the request is recorded and judged. If so, it goes to `handle`, and otherwise to `pass`. */
  isJudged(request: KeyedRequest): boolean;
  handle(request: KeyedRequest): Promise<Handled>;
  pass(request: KeyedRequest): Promise<Reaction>;
}
