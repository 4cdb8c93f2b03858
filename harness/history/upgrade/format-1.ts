/**
 * Upgrades a history of format 1, which the releases up to 0.12.0 wrote. Each of them added fields, so the upgrade fills
 * in what a file lacks. The file itself stays as it is.
 */
import { type Event, HISTORY_FORMAT, type RunFacts } from "../../model/run/event.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { RelatedGroup } from "../../model/run/related.ts";
import type { ReplaySettings } from "../../model/run/replay-settings.ts";
import { isOfJourneys } from "../../model/run/run-kind.ts";
import { skipKindIn, watchGapsIn, withAgain } from "../../model/run/upgrade/sentences.ts";
import { Credentials, withSignatureAge, withSignatureLifetimes } from "./attempts.ts";
import type { Lacking } from "./lacking.ts";
import { upgradedRecipe } from "./plans.ts";
import { RefusedWrites } from "./refused-writes.ts";
import { type StoredRoute, upgradedRoute } from "./route.ts";

type ScenarioEvent = Extract<Event, { type: "scenario" }>;
type StoredScenario =
  | Exclude<ScenarioEvent, { state: "skipped" | "repeated" }>
  | Lacking<Extract<ScenarioEvent, { state: "skipped" }>, "kind">
  | Lacking<Extract<ScenarioEvent, { state: "repeated" }>, "reason" | "remedy">;

/** Format 1 stores the facts of a journey's route under the key `restored`. */
type StoredGroup = RelatedGroup & { readonly restored?: StoredRoute["facts"] };

/** Only `explore` skipped a scenario with this reason. Its first releases left no other sign. */
const OF_EXPLORE = "no time was left (--budget)";

export function isFormat1({ format }: { readonly format?: unknown }): boolean {
  return (format ?? 1) === 1;
}

/** Give it each event in the order of the file, and then the history that was built from them. */
export class Format1Upgrade {
  /** As stored, without the lifetimes that the upgrade adds. */
  #run: RunFacts | null = null;
  readonly #writes = new RefusedWrites();
  readonly #credentials = new Credentials();
  /** Up to 0.10.0, the first route of each journey listed the routes that its test never called. */
  readonly #unreached = new Map<string, readonly string[]>();

  event(event: Event): Event {
    switch (event.type) {
      case "run":
        this.#run = event.run;
        return { ...event, format: HISTORY_FORMAT, run: upgradedRun(event.run) };
      case "scenario":
        return upgradedScenario(event);
      case "invoked":
        return { ...event, attempt: this.#credentials.added(withSignatureAge(event, this.#run)) };
      case "fault":
        return this.#writes.numbered(event);
      case "related":
        return { ...event, group: this.#group(event.group, event.scenario) };
      case "written":
        return { ...event, reading: withGaps(event.reading) };
      case "minimised": {
        const { recipe } = event.result;
        return recipe ? { ...event, result: { ...event.result, recipe: upgradedRecipe(recipe) } } : event;
      }
      case "trial":
        return { ...event, event: this.event(event.event) };
      default:
        return event;
    }
  }

  /** Adds the facts that follow only from the whole run. */
  history(history: RunHistory): RunHistory {
    const { run, scenarios, crashes } = history;
    const explores = scenarios.some(({ scenario }) => scenario.skipped === OF_EXPLORE);
    // Releases up to 0.11.0 recorded only that a replica ended during a fault.
    const ended = scenarios.flatMap(({ faults }) => faults.filter(({ fault }) => fault === "replica-ended"));
    const [first, ...others] = this.#unreached.values();
    return {
      ...history,
      ...(run && explores && { run: { ...run, explores } }),
      ...(crashes === undefined && ended.length > 0 && { crashes: ended.map(() => ({})) }),
      ...(first && { unreached: first.filter((route) => others.every((one) => one.includes(route))) }),
    };
  }

  #group({ restored, ...group }: StoredGroup, scenario: string): RelatedGroup {
    if (restored === undefined) return withGaps(group);
    const name = `${scenario} ${group.name}`;
    // A later event for the same route replaces an earlier one.
    if (restored.unreached) this.#unreached.set(name, restored.unreached);
    else this.#unreached.delete(name);
    return upgradedRoute({ ...withGaps(group), facts: restored } as StoredRoute);
  }
}

function upgradedRun(run: RunFacts): RunFacts {
  const { recipe } = run;
  // Format 1 stores a journey as a kind of related group.
  const { isRelated: _, ...ofJourneys } = run;
  return {
    ...withSignatureLifetimes(isOfJourneys(run) ? ofJourneys : run),
    ...(recipe && { recipe: upgradedSettings(recipe) }),
  };
}

function upgradedSettings({ digestCovers: _, ...recipe }: ReplaySettings & { digestCovers?: unknown }): ReplaySettings {
  return { ...recipe, command: withAgain(recipe.command) };
}

function upgradedScenario(event: StoredScenario): ScenarioEvent {
  if (event.state === "skipped") return { ...event, kind: event.kind ?? skipKindIn(event.reason) };
  if (event.state !== "repeated") return event;
  return { ...event, reason: event.reason ?? "a fault or a burst had missed", remedy: event.remedy ?? "run-again" };
}

function withGaps<Watch extends Pick<RelatedGroup, "omitted" | "gaps">>(watch: Watch): Watch {
  return { ...watch, gaps: watch.gaps ?? watchGapsIn(watch.omitted) };
}
