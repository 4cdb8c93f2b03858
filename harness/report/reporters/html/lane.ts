/** The lane for events that cannot be tied to one request: processor calls, and effects that no response names. */
import type { ReportedViolation } from "../../report.ts";
import type { Story, StoryCall } from "../../story.ts";
import { countedIn, type Mark } from "./picture-parts.ts";

export interface Lane {
  readonly label: string;
  readonly marks: readonly Mark[];
}

/** More would not fit beside each other. */
const MARKS_MAX = 5;

const RESULTS: Readonly<Record<string, string>> = {
  replayed: "charged before",
  failed: "no response",
  mismatch: "refused",
  "in-flight": "in progress",
  found: "charge found",
  unknown: "no charge",
};

/** Null: the bars of the requests already show everything. */
export function laneOf(violation: ReportedViolation, story: Story): Lane | null {
  const { invariant, harm } = violation;
  if (/downstream|reexecution/.test(invariant)) {
    if (harm === "twice" || story.calls === null) return null;
    return { label: story.route?.dependency ?? "Processor", marks: story.calls.slice(0, MARKS_MAX).map(markOfCall) };
  }
  const effects = countedIn(violation, story);
  const isNamed = effects.some(({ request }) => request !== null);
  if (harm !== "twice" || effects.length < 2 || isNamed) return null;
  return {
    label: "Database",
    marks: effects.slice(0, MARKS_MAX).map(({ name }, index) => ({
      kind: index === 0 ? "effect" : "excess",
      at: null,
      verb: index === 0 ? "the first:" : "one too many:",
      name,
    })),
  };
}

/** The first call may be repeated only after a status query. */
function markOfCall({ kind, result }: StoryCall, index: number, calls: readonly StoryCall[]): Mark {
  const name = RESULTS[result] ?? result;
  if (kind === "query") return { kind: "statement", at: null, verb: "status query", name };
  const number = calls.slice(0, index + 1).filter((call) => call.kind === "charge").length;
  return { kind: number === 1 ? "effect" : "excess", at: null, verb: `call ${number}`, name };
}
