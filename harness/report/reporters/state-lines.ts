/** What the terminal and Markdown say about the states of objects. The HTML report has the pictures. */
import { stateName } from "../../model/run/object-states.ts";
import type { Report } from "../report.ts";
import type { ReportedObject, ReportedStep } from "../reported-objects.ts";
import { counted } from "./counted.ts";
import { fewNames } from "./few-names.ts";

/** These limits keep the summary of a pass on one screen. */
const OBJECTS_NAMED_MAX = 4;
const DIFFERENCES_SHOWN_MAX = 3;

const DOES = {
  books: "moves an amount or calls a provider",
  runs: "changes data",
  ignored: "is ignored",
  refused: "is refused",
};
const DID = { books: "an amount or a call", runs: "no amount or call", ignored: "ignored", refused: "refused" };

/** One line for all objects, and then the first differences from the snapshot that fail nothing. */
export function stateLines({ objects = [] }: Report): readonly string[] {
  if (objects.length === 0) return [];
  const differences = objects.flatMap((one) =>
    differencesOf(one).map((text) => `  ${objectName(one, objects)}, ${text}`),
  );
  const more = differences.length - DIFFERENCES_SHOWN_MAX;
  if (more <= 1) return [countsLine(objects), ...differences];
  const rest = `  report.html has ${counted(more, "more difference")} from the snapshot`;
  return [countsLine(objects), ...differences.slice(0, DIFFERENCES_SHOWN_MAX), rest];
}

function countsLine(objects: readonly ReportedObject[]): string {
  const bounded = objects.filter(({ bound }) => bound);
  const others = objects.filter(({ bound }) => !bound).sort((one, other) => other.states.length - one.states.length);
  const counts = [...bounded, ...others].map(
    (one) =>
      `${counted(one.states.length, "state")} of ${objectName(one, objects)}${one.bound ? ` (the limit is ${one.bound})` : ""}`,
  );
  const advice = objects.some(({ isUnsaved }) => isUnsaved) ? "; --update-routes extends the snapshot" : "";
  return `explored ${fewNames(counts, Math.max(OBJECTS_NAMED_MAX, bounded.length))}${advice}`;
}

/** Names the journey only if another one has the same object. */
export function objectName({ object, journey }: ReportedObject, all: readonly ReportedObject[]): string {
  return all.some((one) => one.object === object && one.journey !== journey) ? `${object} (${journey})` : object;
}

export function differencesOf({ states, unchecked = [] }: ReportedObject): readonly string[] {
  const changed = states.flatMap(({ after, steps }) =>
    steps
      .filter(({ mark, was }) => mark === "new" || (was && mark !== "failed"))
      .map((step) => `${stateName(after)}: ${step.name} ${DOES[step.outcome]} (${wasText(step) ?? "new"})`),
  );
  return [...changed, ...unchecked.map((line) => `not fully checked: ${line}`)];
}

export function wasText({ was }: ReportedStep): string | undefined {
  return was && `${DID[was]} in the snapshot`;
}

export function outcomeText({ outcome }: ReportedStep): string {
  return DOES[outcome];
}
