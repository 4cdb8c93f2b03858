/** What the page says about an operation that finishes later, if its job is at fault. */
import type { ReportedViolation } from "../../report.ts";
import type { Repair } from "./repairs.ts";

interface JobDefect {
  readonly invariant: string;
  /** The part of the violation's message that tells it from other violations of the invariant. */
  readonly words: string;
  readonly headline: string;
  readonly repair: Repair;
}

const DEFECTS: readonly JobDefect[] = [
  {
    invariant: "every-key-resolves",
    words: "led to the job",
    headline: "An accepted job never ends",
    repair: {
      title: "let another worker take over a job whose worker has stopped",
      code: "update jobs set worker = $1 … where state = 'running' and lease_ends_at < now()",
      text: "Give each running job a lease, and a final state after its last try.",
    },
  },
  {
    invariant: "replay-is-identical",
    words: "differ in the job",
    headline: "A retry started a second job",
    repair: {
      title: "store the key and its job in one transaction",
      code: "begin; claim the key; insert the job; commit",
      text: "Answer every retry with the job that is stored with its key.",
    },
  },
  {
    invariant: "no-effect-without-acceptance",
    words: "led to a failed job",
    headline: "A failed job took effect",
    repair: {
      title: "store the effect and the end of its job in one transaction",
      code: "begin; insert the effect; finish the job; commit",
      text: "A client that is told of a failure starts again with a new key. Report one only if nothing was done.",
    },
  },
];

export function jobDefectOf({ invariant, message }: ReportedViolation): JobDefect | undefined {
  return DEFECTS.find((defect) => defect.invariant === invariant && message.includes(defect.words));
}
