/**
 * Adds source lines to the steps of a play. A step matches an earlier, unused note of the line hook with the same
 * process and text. If several notes match, the step gets only the lines that they share.
 */
import { grouped } from "../../core/grouped.ts";
import type { Source } from "../../core/source-line.ts";
import type { TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { senderName } from "../hooks/line-notes.ts";
import type { Heard } from "./heard.ts";
import type { NotedSent } from "./noted-texts.ts";
import { isSentAs, mayHaveLine, sharedSource } from "./with-lines.ts";

export function withTimedLines(heard: readonly Heard[], sent: readonly NotedSent[]): readonly Heard[] {
  const commands = new Set(sent.filter(({ note }) => note.kind === "redis").map(commandOf));
  const textOf = (step: TracedStep): string => {
    if (step.type !== "statement") return step.type === "call" ? step.route : "";
    return commands.has(commandOf(step)) ? commandOf(step) : step.text;
  };
  const byText = grouped(
    sent.filter(({ note }) => note.kind !== "sqlite"),
    (one) => (one.note.kind === "redis" ? commandOf(one) : one.text),
  );
  const sources = new Map<Heard, Source>();
  const steps = heard.filter(({ step }) => mayHaveLine(step));
  for (const same of grouped(steps, ({ step }) => `${senderName(step)} ${textOf(step)}`).values()) {
    const [{ step }] = same;
    const alike = step.type === "call" ? sent.filter((one) => isSentAs(one, step.route)) : byText.get(textOf(step));
    const own = (alike ?? []).filter(({ note }) => [note.sender, ""].includes(senderName(step)));
    for (const [one, source] of sourcesByTime(same, own)) if (source.length > 0) sources.set(one, source);
  }
  return heard.map((one) => {
    const source = sources.get(one);
    return source ? { ...one, step: { ...one.step, source } } : one;
  });
}

/**
 * Identifies a Redis command by name and keys. Its text may differ on the wire, as when a client sends a script instead
 * of its hash.
 */
function commandOf({ text, reads, writes }: Pick<TracedStatement, "text" | "reads" | "writes">): string {
  return JSON.stringify([text.split(" ", 1)[0]?.replace("evalsha", "eval"), reads, writes]);
}

function* sourcesByTime(steps: readonly Heard[], sent: readonly NotedSent[]): Iterable<readonly [Heard, Source]> {
  const arrivalOf = ({ step, heldAt = step.at }: Heard): number => heldAt;
  const notes = sent.toSorted((one, other) => one.note.at - other.note.at);
  // All notes before `first` are matched. Between `first` and `next`, `taken` notes are matched, but it is unknown
  // which.
  let [first, next, taken] = [0, 0, 0];
  for (const step of steps.toSorted((one, other) => arrivalOf(one) - arrivalOf(other))) {
    while ((notes[next]?.note.at ?? Infinity) <= arrivalOf(step)) next += 1;
    if (first === next) continue;
    yield [step, sharedSource(notes.slice(first, next))];
    taken += 1;
    if (first + taken === next) [first, taken] = [next, 0];
  }
}
