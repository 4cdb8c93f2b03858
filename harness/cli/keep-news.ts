/** Prints one line for each response and outgoing call during `again --keep`, because no database or log shows them. */

import { type Session, scenarioIdOf } from "../api/failures/debug-session.ts";
import { escaped } from "../core/escaped.ts";
import { trialIn } from "../model/run/recipe.ts";
import { keylessKindOf } from "../model/run/related.ts";
import type { Attempt } from "../model/target/operation.ts";
import { describe, excerpt } from "../model/target/operation.ts";
import type { Stage } from "../operations/run/stage.ts";

type Print = (line: string) => void;

/** For each environment, the function that stops its current listener. */
const stops = new WeakMap<Stage["state"], () => void>();

/**
 * Replaces the `print` of an earlier call. Shows responses only with a `recipe`, because a whole scenario has too many.
 */
export function showNews(stage: Stage, print: Print, { recipe, tests }: Pick<Session, "recipe" | "tests">): void {
  stops.get(stage.state)?.();
  const trial = trialIn(recipe ?? []);
  // Hides the baseline requests of a group, which use other objects.
  const isShown = ({ reference }: Attempt): boolean => !trial || stage.state.trialPlans.get(reference) === trial;
  const isKeyless = keylessKindOf(scenarioIdOf(tests)) !== undefined;
  const inFlight = new Map<string, Attempt>();
  if (recipe !== undefined) stops.set(stage.state, showResponses(stage, print, inFlight, isShown, isKeyless));
  // Shows only calls of the trial. Recording a journey makes calls too.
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

/** Prints the responses to Idemproof's own requests. */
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
