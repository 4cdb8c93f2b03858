/** The statements and calls of one request without a fault. `--against` compares those of the branch and the base. */
import { grouped } from "../../core/grouped.ts";
import { CALLERS_MAX, type Source } from "../../core/source-line.ts";
import { siteOf } from "./outbound.ts";
import type { TracedStep } from "./trace.ts";
import { baseNameOf } from "./writes.ts";

export interface PlainStep {
  /** `other` is a statement without a table, such as `commit` or an advisory lock. */
  readonly kind: "read" | "write" | "call" | "other";
  /** A statement without its values, or a call such as `POST /charges at bank`. */
  readonly text: string;
  /** The tables that it writes, or else those that it reads. For a call, its `text`. */
  readonly places: readonly string[];
  /** Equal for the statements of one transaction. Absent for a call. */
  readonly transaction?: number;
  /** The call has an idempotency key. */
  readonly hasKey?: true;
  /** A worker sent it, or it came after the response. Its presence and its position may depend on timing. */
  readonly isLate?: true;
  readonly source?: Source;
}

/** Leaves out polls, and transactions that were rolled back. */
export function plainStepsOf(steps: readonly TracedStep[], isLate: (step: TracedStep) => boolean): PlainStep[] {
  const statements = steps.filter((step) => step.type === "statement");
  const transactions = grouped(statements, ({ transaction }) => transaction);
  return steps.flatMap((step): PlainStep[] => {
    const shared = {
      ...(isLate(step) && { isLate: true as const }),
      ...(step.source && { source: step.source.slice(0, 1 + CALLERS_MAX) }),
    };
    if (step.type === "disconnect") return [];
    if (step.type === "call") {
      const hasKey = step.key !== null || step.undeclaredKey !== undefined;
      return [{ kind: "call", text: siteOf(step), places: [siteOf(step)], ...(hasKey && { hasKey }), ...shared }];
    }
    const { text, reads, writes, transaction } = step;
    const last = transactions.get(transaction)?.at(-1);
    if ((step.isBackground && isLate(step)) || step.hasFailed || last?.text === "rollback") return [];
    const kind = writes.length > 0 ? "write" : reads.length > 0 ? "read" : "other";
    return [{ kind, text, places: kind === "write" ? writes : reads, transaction, ...shared }];
  });
}

/** Where the request first writes or calls `place`. Without such a step, where it has its first effect. */
export function sourceOfEffect(steps: readonly PlainStep[] = [], place = ""): Source | undefined {
  const effects = steps.filter(({ kind, source }) => source && (kind === "write" || kind === "call"));
  return (effects.find(({ places }) => places.map(baseNameOf).includes(baseNameOf(place))) ?? effects[0])?.source;
}
