/** One line for each response and call while `again --keep` runs. They are in no database and no log. */

import type { Session } from "../api/failures/debug-session.ts";
import { escaped } from "../core/escaped.ts";
import { trialIn } from "../model/run/recipe.ts";
import { keylessKindOf } from "../model/run/related.ts";
import type { Attempt } from "../model/target/operation.ts";
import { describe, excerpt } from "../model/target/operation.ts";
import type { Stage } from "../runner/stage.ts";

type Print = (line: string) => void;

/** By environment. */
const stops = new WeakMap<Stage["state"], () => void>();

/** Replaces an earlier `print`. Without a `recipe` the whole scenario runs, which has too many responses to show. */
export function showNews(stage: Stage, print: Print, { recipe, scenario }: Pick<Session, "recipe" | "scenario">): void {
  stops.get(stage.state)?.();
  const trial = trialIn(recipe ?? []);
  // The clean sequences of a group have objects of their own.
  const isShown = ({ reference }: Attempt): boolean => !trial || stage.state.trialPlans.get(reference) === trial;
  const isKeyless = keylessKindOf(scenario.id) !== undefined;
  const inFlight = new Map<string, Attempt>();
  if (recipe !== undefined) stops.set(stage.state, showResponses(stage, print, inFlight, isShown, isKeyless));
  // The recording of a journey makes calls too.
  const isDue = (): boolean =>
    trial && stage.target.file.journeys
      ? [...stage.state.trialPlans.values()].at(-1) === trial
      : [...inFlight.values()].every(isShown);
  showCalls(stage, isKeyless, (line) => (isDue() ? print(line) : undefined));
}

function showCalls({ running }: Stage, isKeyless: boolean, print: Print): void {
  for (const tap of [running.dependencies?.tap, running.processor?.tap]) {
    if (tap === undefined) continue;
    tap.listener = () => (served) => {
      if (served === null) return;
      const { dependency, route, key, result } = served.call;
      const ofKey = isKeyless ? (key === null ? "" : `, provider key ${key}`) : keyWords(key);
      print(escaped(`call to ${dependency}: ${route}${ofKey}: ${result}`));
    };
  }
}

function keyWords(key: string | null): string {
  return key === null ? ", no key" : `, key ${key}`;
}

/** Those of Idemproof's own requests. */
function showResponses(
  { journal }: Stage,
  print: Print,
  inFlight: Map<string, Attempt>,
  isShown: (attempt: Attempt) => boolean,
  isKeyless: boolean,
): () => void {
  return journal.listen((event) => {
    if (event.type === "invoked") inFlight.set(event.attempt.id, event.attempt);
    const attempt = event.type === "completed" ? inFlight.get(event.attemptId) : undefined;
    if (event.type !== "completed" || attempt === undefined) return;
    inFlight.delete(attempt.id);
    if (!isShown(attempt)) return;
    const [{ request, key }, { outcome }] = [attempt, event];
    const body = outcome.kind === "responded" ? excerpt(outcome.body.text) : "";
    print(
      escaped(
        `${request.method} ${request.path}${isKeyless ? "" : keyWords(key)}: ${describe(outcome)} ${body}`.trim(),
      ),
    );
  });
}
