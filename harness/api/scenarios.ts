/** Loads the scenarios from their folder, so that a new scenario is only a new file. */

import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Failure } from "../core/fail.ts";
import { suggestions } from "../core/nearest-name.ts";
import type { Scenario } from "../model/run/scenario.ts";
import { type Heading, JOURNEY } from "../model/run/test-choice.ts";
import { withStoppingClients } from "../operations/plan/stopping-clients.ts";
import { packageRoot } from "./package.ts";

const FOLDER = join(packageRoot, "dist", "scenarios");

/** All scenarios in the order of their names, or only those with an id in `only`, without those in `except`. */
export async function loadScenarios(
  only?: readonly string[],
  except?: readonly string[],
): Promise<readonly Scenario[]> {
  const files = (await readdir(FOLDER)).filter((name) => name.endsWith(".js") && !name.endsWith(".test.js")).sort();
  return chosenAmong(await Promise.all(files.map(load)), only, except);
}

/** Adds the heading of journeys, to give every id that a report or `--only` may have. Sorted by id. */
export function withJourney(scenarios: readonly Scenario[]): readonly Heading[] {
  const before = scenarios.filter(({ id }) => id < JOURNEY.id);
  return [...before, JOURNEY, ...scenarios.slice(before.length)];
}

/** Throws if an id is unknown, or if no scenario is left. */
export function chosenAmong<One extends Heading>(
  scenarios: readonly One[],
  only?: readonly string[],
  except?: readonly string[],
): readonly One[] {
  const ids = scenarios.map(({ id }) => id);
  checkIds("--only", only, ids);
  checkIds("--except", except, ids);
  const chosen = scenarios.filter(({ id }) => (only?.includes(id) ?? true) && !except?.includes(id));
  if (chosen.length > 0) return chosen;
  throw new Failure("usage", "--except: found every scenario that --only names, expected at least one to be left");
}

function checkIds(option: string, given: readonly string[] | undefined, ids: readonly string[]): void {
  const unknown = given?.filter((id) => !ids.includes(id)) ?? [];
  // An empty list is an error. A script may pass an empty variable, and that must not run all scenarios.
  if (given === undefined || (given.length > 0 && unknown.length === 0)) return;
  const expected = `the id of a scenario, as \`idemproof list scenarios\` prints it${suggestions(unknown, ids)}`;
  throw new Failure("usage", `${option}: found ${unknown.join(", ") || "nothing"}, expected ${expected}`);
}

async function load(file: string): Promise<Scenario> {
  const module = (await import(pathToFileURL(join(FOLDER, file)).href)) as { default?: Scenario };
  const scenario = module.default;
  if (scenario?.id !== file.replace(/\.js$/, "")) throw new Error(`scenarios/${file} has no scenario of that id`);
  return {
    ...scenario,
    plan(context) {
      const plan = scenario.plan(context);
      return Array.isArray(plan) ? withStoppingClients(plan) : plan;
    },
  };
}
