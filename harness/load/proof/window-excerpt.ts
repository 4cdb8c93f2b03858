/**
 * Reads a short excerpt of a window. The self-check judges it once per planted defect, and a whole window would take
 * too long.
 */
import { readFile } from "node:fs/promises";
import { AttemptTemplates } from "../../history/attempt-templates.ts";
import { HistoryBuilder } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import type { RunHistory } from "../../model/run/history.ts";

/** The most keys per operation of the target file. With the default mix, some of them have a retry. */
export const EXCERPT_KEYS_MAX = 50;

/** The excerpt has the first keys with all their attempts, and all events that are not attempts. */
export async function excerptOf(path: string): Promise<RunHistory> {
  const builder = new HistoryBuilder();
  const [keys, attempts, counts] = [new Set<string>(), new Set<string>(), new Map<string, number>()];
  for (const event of eventsIn(await readFile(path, "utf8"))) {
    if (event.type === "invoked") {
      const { id, key, reference, endpoint } = event.attempt;
      const count = (counts.get(endpoint) ?? 0) + Number(!keys.has(key ?? reference));
      if (count > EXCERPT_KEYS_MAX) continue;
      counts.set(endpoint, count);
      keys.add(key ?? reference);
      attempts.add(id);
    }
    if (event.type !== "completed" || attempts.has(event.attemptId)) builder.add(event);
  }
  return builder.build([], false);
}

function* eventsIn(text: string): Generator<Event> {
  const templates = new AttemptTemplates();
  for (const line of text.trimEnd().split("\n")) {
    const event = JSON.parse(line) as Event;
    if (event.type === "template") templates.add(event);
    else if (event.type === "plain") yield* templates.eventsOf(event);
    else yield event;
  }
}
