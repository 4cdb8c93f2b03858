/** Makes the next call to a route fail during a load, whichever operation makes it. */
import QuickLRU from "quick-lru";
import { type CallPosition, siteOf } from "../../model/run/outbound.ts";
import { isMarker } from "./names.ts";
import type { SeenCall } from "./seen-call.ts";

export interface CallCut {
  readonly site: string;
  /** Which of an operation's calls to this route fails, from 1. Default: any. */
  readonly nth?: number;
  readonly position: CallPosition;
  /** If true, the call is held and fails only after `release`, so that the calling process can be killed first. */
  readonly holds: boolean;
  readonly withinMs: number;
}

export type CutCaller = Pick<SeenCall, "replica" | "worker">;

/** How many operations are tracked. It exceeds the number that can have a running job at once. */
const OPERATIONS_MAX = 20_000;

export class CallCuts {
  /** The number of calls, by route and operation. */
  readonly #counts = new QuickLRU<string, number>({ maxSize: OPERATIONS_MAX });
  #armed: { readonly cut: CallCut; fire(caller: CutCaller | null): void } | null = null;
  #release = (): void => undefined;

  /**
   * Sets up the fault for the next matching call. Resolves to the calling process, or to null if no call came in time.
   */
  arm(cut: CallCut): Promise<CutCaller | null> {
    return new Promise((resolve) => {
      const fire = (caller: CutCaller | null): void => {
        clearTimeout(timer);
        this.#armed = null;
        resolve(caller);
      };
      const timer = setTimeout(fire, cut.withinMs, null);
      this.#armed = { cut, fire };
    });
  }

  release(): void {
    this.#release();
  }

  /** Decides whether a call or its response continues or fails, like `CallFaults.pass`. */
  async pass(call: SeenCall, position: CallPosition): Promise<"go" | "fail"> {
    if (position === "before" && call.noun !== null) this.#count(call);
    if (this.#armed === null) return "go";
    const { cut, fire } = this.#armed;
    const isAimedAt = cut.site === siteOf(call) && (cut.nth ?? call.nth) === call.nth;
    if (!isAimedAt || cut.position !== position || (position === "after" && call.result !== "executed")) return "go";
    call.cut = position;
    fire({ replica: call.replica, worker: call.worker });
    if (cut.holds)
      await new Promise<void>((resolve) => {
        this.#release = resolve;
      });
    return "fail";
  }

  #count(call: SeenCall): void {
    const name = `${siteOf(call)} ${call.names.find(isMarker) ?? call.names[0]}`;
    call.nth = (this.#counts.peek(name) ?? 0) + 1;
    this.#counts.set(name, call.nth);
  }
}
