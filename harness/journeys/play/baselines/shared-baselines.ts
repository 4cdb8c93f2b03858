/**
 * The baselines of one route that its environments have played. Another environment may take one only if it would send
 * the very same requests from the very same checkpoint. Names prove nothing: each environment makes up its own rivals.
 */
import type { RouteTrial } from "../../../model/run/route-group.ts";
import type { FixedRequest } from "../route-requests.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

/** All that the result of a baseline depends on. */
interface Premises {
  /** The names of the requests and of the checkpoint, and how the play restores and waits. */
  readonly id: string;
  readonly checkpoint: Checkpoint;
  readonly requests: readonly FixedRequest[];
}

interface Played {
  readonly trial: RouteTrial;
  readonly play: { readonly open: readonly string[] };
}

export class SharedBaselines<Baseline extends Played> {
  #all: (Premises & { readonly baseline: Baseline })[] = [];

  find({ id, checkpoint, requests }: Premises): Baseline | undefined {
    return this.#all.find(
      (one) => one.id === id && one.checkpoint === checkpoint && one.requests.every((own, at) => own === requests[at]),
    )?.baseline;
  }

  /** Leaves out a baseline with a request that never succeeded, because the memory of one environment may be the cause. */
  add(premises: Premises, baseline: Baseline): Baseline {
    if (baseline.play.open.length === 0) this.#all.push({ ...premises, baseline });
    return baseline;
  }

  forget(isWrong: (trial: RouteTrial) => boolean): void {
    this.#all = this.#all.filter(({ baseline }) => !isWrong(baseline.trial));
  }
}
