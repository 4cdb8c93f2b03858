/**
 * Tracks what the judge has found so far, and what it has not judged. A load that cannot wait for the judge reports
 * this state.
 */
import type { Deadline } from "../deadline.ts";
import { joinedSpan, NO_OPERATIONS, type OperationSpan, spanSubject, type Traffic } from "../operation-span.ts";
import { type Findings, NO_FINDINGS, withoutOpenLosses } from "./findings.ts";
import type { Activity, FromJudge } from "./judge-messages.ts";

const LOWER_RATE = "Lower the rate, or give Idemproof a machine of its own";

/** For each activity: what the judge was still doing, and advice for the user. */
const DELAYS: Readonly<Record<Activity, readonly [string, string]>> = {
  changes: ["the judge was still reading table changes and calls", "Lower the rate, or add --no-watch"],
  effects: ["the judge was still reading `effects`", "Make that query faster, or lower the rate"],
  judging: ["the judge was still behind", LOWER_RATE],
  waiting: ["the judge was still waiting for late effects", LOWER_RATE],
};
const STILL_CHANGING = ["effects were still changing", "Lower the rate, or let the service shed load"] as const;

export class JudgeProgress {
  #findings = NO_FINDINGS;
  /** The closed windows that have no verdict. */
  readonly #waiting = new Map<number, OperationSpan>();
  #judged = NO_OPERATIONS;
  #isChanging = false;
  #activity: Activity = "waiting";
  #activeSince = 0;
  readonly #spentMs = new Map<Activity, number>();
  #isMeasuring = false;

  get duplicated(): number {
    return this.#findings.duplicated;
  }

  /** Ignores lost effects, because a missing effect may still arrive. */
  get hasViolations(): boolean {
    return this.#findings.violations.some(({ harm }) => harm !== "lost");
  }

  get unjudged(): OperationSpan {
    return [...this.#waiting.values()].reduce(joinedSpan, NO_OPERATIONS);
  }

  expect(window: number, span: OperationSpan): void {
    this.#waiting.set(window, span);
  }

  /** Starts timing the judge's activities. Only the time after the traffic explains why it is late. */
  measureFromNow(): void {
    this.#switchTo(this.#activity);
    this.#isMeasuring = true;
  }

  note(message: FromJudge): void {
    if (message.type === "doing") this.#switchTo(message.activity);
    if (message.type === "looked") this.#isChanging = message.isChanging;
    if (message.type !== "judged") return;
    this.#findings = message.findings;
    for (const window of message.windows) {
      this.#judged = joinedSpan(this.#judged, this.#waiting.get(window) ?? NO_OPERATIONS);
      this.#waiting.delete(window);
    }
  }

  /** Why the judge is not done. */
  delayAt({ when, isInterrupted }: Deadline): string {
    this.#switchTo(this.#activity);
    const isBehind = this.#waiting.size > 0;
    const [[longest] = ["judging" as const]] = [...this.#spentMs]
      .filter(([activity]) => !isBehind || activity !== "waiting")
      .sort(([, one], [, other]) => other - one);
    const [what, advice] = this.#isChanging ? STILL_CHANGING : DELAYS[longest];
    return isInterrupted ? `${what} ${when}` : `${what} ${when}. ${advice}`;
  }

  /**
   * Returns the findings so far if the judge could not finish. Adds a note with the unchecked operations and the
   * reason, `why`.
   */
  cutShort(why: string, traffic: Traffic): Findings {
    const { unjudged } = this;
    const parts = [
      ...(unjudged.operations > 0 ? [`${spanSubject(unjudged, traffic)} not judged`] : []),
      ...(this.#judged.operations > 0 ? [`${spanSubject(this.#judged, traffic)} not checked for late effects`] : []),
    ];
    return withoutOpenLosses(this.#findings, parts.length === 0 ? why : `${parts.join(", and ")}: ${why}`);
  }

  /** Adds a gap for windows that still have no verdict at the end, because their effects could not be read. */
  completed(findings: Findings, traffic: Traffic): Findings {
    const { unjudged } = this;
    if (unjudged.operations === 0) return findings;
    return { ...findings, gaps: [...findings.gaps, `${spanSubject(unjudged, traffic)} not judged`] };
  }

  #switchTo(activity: Activity): void {
    const now = performance.now();
    if (this.#isMeasuring)
      this.#spentMs.set(this.#activity, (this.#spentMs.get(this.#activity) ?? 0) + now - this.#activeSince);
    this.#activity = activity;
    this.#activeSince = now;
  }
}
