/**
 * Adds source lines from a replay to the steps of an operation's trace. A step without a certain match gets no lines.
 */
import { grouped } from "../../core/grouped.ts";
import { lineText, type Source } from "../../core/source-line.ts";
import type { Trace, TracedStep } from "../../model/run/trace.ts";
import type { Sent } from "./noted-texts.ts";

/** With `isBurst`, steps are not matched by order, because a replay cannot repeat the order of concurrent requests. */
export function withLines(trace: Trace, replay: readonly Sent[], isBurst: boolean): Trace {
  const steps = trace.steps.filter(mayHaveLine);
  const sources = isBurst ? new Map<TracedStep, Source>() : sourcesByOrder(steps, replay);
  for (const [text, same] of grouped(steps, textOf)) {
    const sent = replay.filter((one) => isSentAs(one, text));
    // Skip a text that the replay sent less often than the trace has it. The missing steps may come from another line.
    for (const step of isBurst || same.some(isPoll) || sent.length >= same.length ? same : [])
      if (!sources.has(step)) sources.set(step, sharedSource(sent));
  }
  const withSource = (step: TracedStep, source: Source = []) => (source.length > 0 ? { ...step, source } : step);
  return { ...trace, steps: trace.steps.map((step) => withSource(step, sources.get(step))) };
}

/** Whether the replay sent each statement and call at least as often as the trace has it. Once is enough for a poll. */
export function isCovered({ steps }: Trace, replay: readonly Sent[]): boolean {
  return [...grouped(steps.filter(mayHaveLine), textOf)].every(
    ([text, same]) => replay.filter((one) => isSentAs(one, text)).length >= (same.some(isPoll) ? 1 : same.length),
  );
}

/** The source lines that all these statements share, from the innermost frame outwards. */
export function sharedSource(sent: readonly Sent[]): Source {
  const first = sent[0]?.source ?? [];
  const end = first.findIndex((line, at) =>
    sent.some(({ source }) => !source[at] || lineText(source[at]) !== lineText(line)),
  );
  return end < 0 ? first : first.slice(0, end);
}

/** `text` is a statement, or the route of a call, which may have parameters. */
export function isSentAs(sent: Sent, text: string): boolean {
  if (!/^[A-Z]+ \//.test(text)) return sent.text === text;
  const partsOf = (route: string) => route.replace(/\/$/, "").split("/");
  const [given, wanted] = [partsOf(sent.text), partsOf(text)];
  return given.length === wanted.length && wanted.every((part, at) => part === given[at] || /^[:{*]/.test(part));
}

/**
 * Matches steps by position while the trace and the replay agree. This distinguishes two lines that send the same text.
 */
function sourcesByOrder(steps: readonly TracedStep[], replay: readonly Sent[]): Map<TracedStep, Source> {
  const own = steps.filter((step) => !isPoll(step));
  const texts = [...new Set(own.map(textOf))];
  const sent = replay.filter((one) => texts.some((text) => isSentAs(one, text)));
  const sources = new Map<TracedStep, Source>();
  for (const [at, step] of own.entries()) {
    const twin = sent[at];
    if (twin === undefined || !isSentAs(twin, textOf(step))) break;
    sources.set(step, twin.source);
  }
  // Drop the matches of a text that the replay sent more often. The replay took another path, at an unknown point.
  for (const [text, same] of grouped(own, textOf))
    if (sent.filter((one) => isSentAs(one, text)).length > same.length) for (const step of same) sources.delete(step);
  return sources;
}

export function mayHaveLine(step: TracedStep): boolean {
  return step.type === "call" || (step.type === "statement" && (step.kind === "read" || step.kind === "write"));
}

function isPoll(step: TracedStep): boolean {
  return step.type === "statement" && step.isBackground === true;
}

function textOf(step: TracedStep): string {
  return step.type === "call" ? step.route : step.type === "statement" ? step.text : "";
}
