/** Numbers the statements and calls of the service, and recognises the one at which a trial has set its breakpoint. */
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import type { Process } from "../background/job-pace.ts";
import { isSamePoint } from "./point-names.ts";

/** What happens to an intercepted step. `deadlock` applies only to statements, `decline` and `throttle` only to calls. */
export type Action = "go" | "fail" | "cut" | "deadlock" | "decline" | "throttle";
/** The name of a statement or call, and which occurrence of that name it is. */
export type Numbered = NonNullable<HandlerPoint["statement"]>;

export interface Breakpoint {
  readonly at: HandlerPoint;
  readonly isAfter: boolean;
  /** The statement or call stays paused until the returned promise resolves. */
  onHit(process: Process): Promise<Action>;
}

export class Breakpoints {
  readonly #counts = new Map<string, number>();
  #armed: Breakpoint | undefined;

  arm(breakpoint: Breakpoint): () => void {
    this.resetCounts();
    this.#armed = breakpoint;
    return () => {
      this.#armed = undefined;
    };
  }

  isArmedAt(statementName: string): boolean {
    return this.#armed?.at.statement?.name === statementName;
  }

  /** Returns the breakpoint if this step hits it. A breakpoint is disarmed by its first hit. */
  hitBy(step: Parameters<typeof isSamePoint>[1], isAfter: boolean): Breakpoint | undefined {
    const armed = this.#armed;
    if (armed?.isAfter !== isAfter || !isSamePoint(armed.at, step)) return undefined;
    this.#armed = undefined;
    return armed;
  }

  count(name: string | undefined): Numbered | undefined {
    if (name === undefined) return undefined;
    const nth = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, nth);
    return { name, nth };
  }

  /** Undoes `count`, unless another step with the same name was counted in the meantime. */
  uncount({ name, nth }: Numbered): void {
    if (this.#counts.get(name) === nth) this.#counts.set(name, nth - 1);
  }

  resetCounts(): void {
    this.#counts.clear();
  }
}
