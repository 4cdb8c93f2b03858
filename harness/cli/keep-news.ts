/** One line for each response and call while `again --keep` runs. They are in no database and no log. */
import { escaped } from "../core/escaped.ts";
import type { Attempt } from "../model/target/operation.ts";
import { describe, excerpt } from "../model/target/operation.ts";
import type { Stage } from "../runner/stage.ts";

type Print = (line: string) => void;

/** By environment. */
const stops = new WeakMap<Stage["state"], () => void>();

/** Replaces an earlier `print`. A whole scenario has too many responses to show. */
export function showNews(stage: Stage, print: Print, withResponses = true): void {
  stops.get(stage.state)?.();
  if (withResponses) stops.set(stage.state, showResponses(stage, print));
  showCalls(stage, print);
}

function showCalls({ running }: Stage, print: Print): void {
  for (const tap of [running.dependencies?.tap, running.processor?.tap]) {
    if (tap === undefined) continue;
    tap.listener = () => (served) => {
      if (served === null) return;
      const { dependency, route, key, result } = served.call;
      print(escaped(`call to ${dependency}: ${route}, ${key === null ? "no key" : `key ${key}`}: ${result}`));
    };
  }
}

/** Those of Idemproof's own requests. */
function showResponses({ journal }: Stage, print: Print): () => void {
  const sent = new Map<string, Attempt>();
  return journal.listen((event) => {
    if (event.type === "invoked") sent.set(event.attempt.id, event.attempt);
    const attempt = event.type === "completed" ? sent.get(event.attemptId) : undefined;
    if (event.type !== "completed" || attempt === undefined) return;
    const [{ request, key }, { outcome }] = [attempt, event];
    const body = outcome.kind === "responded" ? excerpt(outcome.body.text) : "";
    print(
      escaped(
        `${request.method} ${request.path}, ${key === null ? "no key" : `key ${key}`}: ${describe(outcome)} ${body}`.trim(),
      ),
    );
  });
}
