/** What a program talks to during one round: the failing processor, or the proxy of `stutter`. */

import type { KeyedRequest } from "../../lab/processor/keyed-request.ts";
import type { Treated } from "../../lab/processor/mishaps.ts";
import type { Reaction } from "../../lab/processor/processor-server.ts";
import type { ApiAnswer, Disturbance } from "../../model/client/client-history.ts";

export interface Handled extends Treated {
  readonly disturbance: Disturbance | null;
  readonly apiAnswers?: readonly ApiAnswer[];
}

export interface Counterpart {
  /** Is the request recorded and judged? Then it goes to `handle`, and else to `pass`. */
  isJudged(request: KeyedRequest): boolean;
  handle(request: KeyedRequest): Promise<Handled>;
  pass(request: KeyedRequest): Promise<Reaction>;
}
