/** Compares Idemproof's verdicts with the tally, which is the service's own record of what it did in the run. */
import { isAboutRequestLog } from "./answers.ts";
import { type Axes, keylessOf } from "./axes.ts";
import type { Judgement, Trial } from "./trial.ts";

/** `unprovoked` means that the service has a defect, but it did no harm in this run. No verdict is wrong then. */
export type Truth = "broken" | "correct" | "unprovoked";

/** For each defect, the ids of the repair suggestions that count as correct advice. */
const REPAIRS: Record<Axes["DEFECT"], readonly string[]> = {
  none: [],
  "check-then-act": ["atomic-claim"],
  "key-after-commit": ["commit-key-with-effect", "find-earlier-effect"],
  "release-on-error": ["find-earlier-effect", "release-own-claim"],
  "side-on-replay": ["count-once"],
  "side-after-commit": ["commit-writes-together"],
  "side-before-claim": ["count-once"],
  "respond-before-commit": ["confirm-after-commit"],
  "no-keys": ["recognise-retries"],
  // Each of these repairs moves the job into the transaction that stores the key.
  "enqueue-before-commit": ["enqueue-with-commit", "commit-writes-together", "count-once", "commit-key-with-effect"],
  "enqueue-after-commit": ["enqueue-with-commit", "commit-writes-together"],
  "pollers-share-row": ["claim-job-once"],
  "done-before-work": ["finish-job-last"],
  "retry-repeats-steps": ["make-job-repeatable"],
  "lease-without-fencing": ["make-job-repeatable"],
  "second-on-replay": ["guard-in-own-store", "count-once"],
  "write-resent": ["repeatable-redis-write"],
  "statement-retried": ["restart-transaction"],
  "second-swallowed": ["guard-in-own-store", "confirm-after-commit"],
  "throttle-repeats-calls": ["retry-throttled-call", "stable-provider-key"],
  "refund-lost": ["refund-until-done"],
  "refund-twice": ["refund-once"],
  "claim-for-a-day": ["shorten-claims"],
  "claim-for-ever": ["shorten-claims", "expire-claims"],
};

const RELATED_REPAIRS: Record<NonNullable<Axes["RELATED"]>, readonly string[]> = {
  right: [],
  "two-events": ["one-effect-per-object"],
  "page-race": ["lock-the-object"],
  "stale-overwrites": ["apply-only-newer-events"],
};

const KEYLESS_REPAIRS: Record<ReturnType<typeof keylessOf>["defect"], readonly string[]> = {
  right: [],
  "both-fit": [],
  "no-check": ["skip-what-is-done", "check-the-limit"],
  "check-then-act": ["guard-the-write", "claim-each-item"],
  "two-commits": ["commit-state-with-effect"],
  "swallowed-error": ["leave-failed-work-open"],
  "refusal-moves-money": ["refuse-before-writing"],
  "lost-update": ["update-in-place"],
};

const RESULTS = {
  broken: { fail: "found", pass: "missed", inconclusive: "inconclusive", error: "error" },
  correct: { pass: "passed", fail: "accused", inconclusive: "inconclusive", error: "error" },
  unprovoked: { pass: "passed", fail: "failed", inconclusive: "inconclusive", error: "error" },
} as const satisfies Record<Truth, Record<Judgement["verdict"], string>>;

export function truthOf({ axes, tally }: Trial): Truth {
  const defects = [axes.DEFECT, axes.RELATED ?? "right", keylessOf(axes).defect];
  if (defects.every((one) => one === "none" || one === "right")) return "correct";
  return Object.keys(tally.harms).length > 0 ? "broken" : "unprovoked";
}

export function resultOf(trial: Trial, stage: "first" | "answered"): string {
  return RESULTS[truthOf(trial)][trial[stage].verdict];
}

/** Rates the repair advice. Returns undefined unless the run found the defect. */
export function adviceOf(trial: Trial): "right" | "wrong" | "absent" | undefined {
  if (resultOf(trial, "answered") !== "found") return undefined;
  const { repair, causes = [] } = trial.answered;
  const { RELATED, DEFECT, KEYLESS } = trial.axes;
  const ofGroup = KEYLESS ? KEYLESS_REPAIRS[keylessOf(trial.axes).defect] : RELATED && RELATED_REPAIRS[RELATED];
  const right = ofGroup ?? REPAIRS[DEFECT];
  const isWrong = (one: string | null | undefined): boolean => !!one && !right.includes(one);
  if ([repair, ...causes].some(isWrong)) return "wrong";
  return repair === undefined ? "absent" : "right";
}

/** Counts the reported causes. A service has one defect, so 1 is right. Undefined unless the run found the defect. */
export function causeCountOf(trial: Trial): number | undefined {
  return resultOf(trial, "answered") === "found" ? trial.answered.causes?.length : undefined;
}

/**
 * Returns the needless questions about a request log. Without a key the question is justified, because a log row per
 * click looks like a fee per click.
 */
export function requestLogQuestions({ axes, first, answers }: Trial): readonly string[] {
  if (axes.KEYLESS !== undefined) return [];
  return [...new Set([...first.questions, ...answers.ignore])].filter((name) => isAboutRequestLog(name, axes));
}

/** Returns the mistakes that make the command exit with 1. `original` is the same service before it was renamed. */
export function mistakesOf(trial: Trial, original?: Trial): readonly string[] {
  const truth = truthOf(trial);
  const result = resultOf(trial, "answered");
  const hasMoved = (stage: "first" | "answered"): boolean =>
    original !== undefined &&
    truth !== "unprovoked" &&
    truth === truthOf(original) &&
    (trial[stage].verdict === "pass") !== (original[stage].verdict === "pass");
  const checks: readonly (readonly [boolean, string])[] = [
    [
      truth === "correct" && Object.keys(trial.tally.harms).length > 0,
      "THE GENERATOR IS WRONG: the tally of a correct service shows harm",
    ],
    [result !== "error" && trial.tally.operations === 0, "THE GENERATOR IS WRONG: the tally is empty"],
    [result === "error", "Idemproof gave no verdict"],
    [result === "missed", "a broken service passed"],
    [result === "accused", "a correct service failed"],
    [result === "inconclusive" && truth !== "unprovoked", "the verdict stays inconclusive"],
    [requestLogQuestions(trial).length > 0, "a request log raised a question"],
    [hasMoved("first") || hasMoved("answered"), "other names changed whether the service passes"],
  ];
  return checks.filter(([isMade]) => isMade).map(([, mistake]) => mistake);
}

/** Allows a retry only for an unexplained inconclusive verdict, which a stalled machine can cause. */
export function mayRetry(trial: Trial): boolean {
  const { verdict, questions } = trial.answered;
  const isUnexplained = verdict === "inconclusive" && questions.length === 0;
  return isUnexplained && truthOf(trial) !== "unprovoked" && mistakesOf(trial).length === 1;
}
