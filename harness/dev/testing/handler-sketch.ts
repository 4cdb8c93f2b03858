/** Builds the observed steps of a request from a short text, for tests of the planners. */

import type { PlannedTrial } from "../../journeys/plans/planned-trial.ts";
import type { Handler, ObservedStep } from "../../journeys/plans/route-plans.ts";
import type { HandlerPoint } from "../../model/run/trial-plan.ts";

const KINDS: Readonly<Record<string, HandlerPoint["kind"]>> = {
  select: "read",
  lock: "read",
  commit: "commit",
  autocommit: "commit",
  call: "call",
};

/**
 * Parses a list of steps, such as `select a, update a, commit a, job, call mail`. Each step is a verb with its table or
 * dependency. The steps after the word `job` belong to a background job.
 */
export function sketchedHandler(text: string, member = "A"): Handler {
  const points: ObservedStep[] = [];
  const names = text.split(", ");
  for (const [index, name] of names.entries()) {
    if (name === "job") continue;
    const [verb = "", place = ""] = name.split(" ");
    const kind = KINDS[verb] ?? "write";
    const nth = names.slice(0, index + 1).filter((one) => one === name).length;
    const [isDurable, isLocking] = [kind === "commit" || kind === "call", kind === "write" || verb === "lock"];
    const isLate = names.slice(0, index).includes("job");
    points.push({
      at: { kind, place, nth, statement: { name, nth }, isImplicit: verb === "autocommit", ...(isLate && { isLate }) },
      tables: isDurable ? [] : [place],
      ...(place === "view" && { unnamed: ["*"] }),
      isDurable,
      isLocking,
      mayDeadlock: isLocking,
      commits: kind === "commit" ? [place] : undefined,
    });
  }
  return { member, points };
}

/** Formats each planned trial as one line: its fault or pause, and any rule that makes the trial unnecessary. */
export function linesOf(plans: readonly PlannedTrial[]): readonly string[] {
  return plans.map(({ words, settledBy }) =>
    [words.replace(/^A with (B |its duplicate |the next run of its job )?/, ""), settledBy?.id ?? []].flat().join(": "),
  );
}
