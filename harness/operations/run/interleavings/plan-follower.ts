/**
 * Chooses statements ("moves") in the order that an interleaving plans. It tolerates a few extra or missing statements,
 * which a cache can cause.
 */
import { type MoveId, moveWithId, sideOf } from "../../../service/store-proxy/move.ts";
import type { HeldMove, ScheduledRequest } from "./scheduled-request.ts";

/** The plan is abandoned after more than this many missing moves, because the requests have taken another path. */
const MISSES_MAX = 4;
/** How far ahead to search the plan for a statement. A statement that is not found counts as unplanned. */
const LOOK_AHEAD = 8;

/**
 * How closely the requests followed the plan. `roughly` means that the last planned statement ran, but some earlier
 * ones differed.
 */
export type Followed = "exactly" | "roughly" | "not";

export class PlanFollower {
  readonly #plan: readonly MoveId[];
  #index = 0;
  #misses = 0;
  #hasMadeLast: boolean;

  constructor(plan: readonly MoveId[]) {
    this.#plan = plan;
    this.#hasMadeLast = plan.length === 0;
  }

  get isOver(): boolean {
    return this.#index >= this.#plan.length || this.#misses > MISSES_MAX;
  }

  get followed(): Followed {
    if (!this.#hasMadeLast) return "not";
    return this.#misses === 0 ? "exactly" : "roughly";
  }

  /** Returns null, and skips the planned move, if its statement did not arrive. */
  async next(requests: readonly [ScheduledRequest, ScheduledRequest]): Promise<HeldMove | null> {
    const id = this.#plan[this.#index] ?? "";
    const request = requests[sideOf(id)];
    await request.expect(() => moveWithId(id, request.ready) !== null);
    const planned = moveWithId(id, request.ready);
    if (planned === null) this.#misses += 1;
    const extra = planned === null ? request.ready.find((move) => !this.#comesSoon(move)) : undefined;
    if (extra !== undefined) return extra;
    this.#index += 1;
    if (planned !== null && this.#index === this.#plan.length) this.#hasMadeLast = true;
    return planned;
  }

  #comesSoon({ side, name }: HeldMove): boolean {
    return this.#plan.slice(this.#index + 1, this.#index + LOOK_AHEAD).some((id) => id.startsWith(`${side}-${name}`));
  }
}
