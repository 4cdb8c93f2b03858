/** What `again --keep` plays of a failure, and which requests it leaves to a person. */
import type { Scenario, Step } from "../model/run/scenario.ts";
import { recipeScenario } from "../plan/recipe-scenario.ts";
import type { ReportedRecipe } from "../report/report.ts";
import { dividedRecipe, type ManualStep } from "../runner/debug-recipe.ts";
import type { RecordedViolation } from "./recorded-violation.ts";

export interface Session {
  readonly scenario: Scenario;
  readonly isPlayed: boolean;
  readonly manual: readonly ManualStep[];
  /** What has happened so far, and what the lines do. */
  readonly words: readonly string[];
}

export function sessionOf(replay: RecordedViolation): Session {
  const { report, violation, target, scenario } = replay;
  const recipe = report.causes?.find((cause) => cause.violation === violation.id)?.recipe;
  const isQueued = Object.values(target.file.deliveries ?? {}).some(({ queue }) => queue !== undefined);
  if (recipe !== undefined) return isQueued ? queuedSession(recipe) : recipeSession(recipe);
  const [caller = ""] = Object.keys(target.file.callers);
  const { operation: endpoint = "" } = violation;
  const attempt = { operation: "by-hand", endpoint, caller };
  const canSend = !isQueued && endpoint in target.file.operations;
  const words = [
    `This failure has no recipe, so the whole scenario ${scenario.id} has run.`,
    ...(canSend ? ["These lines send a plain request with a new key, and its retry:"] : []),
  ];
  return { scenario, isPlayed: true, manual: canSend ? [[attempt], [attempt]] : [], words };
}

function recipeSession(recipe: ReportedRecipe): Session {
  const { played, manual } = dividedRecipe(recipe.steps as readonly Step[]);
  const isRace = manual.some((step) => "length" in step && step.length > 1);
  const words = [
    `Recipe: ${recipe.words.join(", ")}`,
    ...(isRace ? ["The requests must overlap. If they miss each other, hold one of them at a breakpoint."] : []),
    played.length === 0
      ? "These lines send it with new keys:"
      : "Idemproof has played the steps that curl cannot, such as a fault. These lines go on from there:",
  ];
  return { scenario: { ...recipeScenario(recipe), plan: () => played }, isPlayed: played.length > 0, manual, words };
}

function queuedSession(recipe: ReportedRecipe): Session {
  const words = [
    `Recipe: ${recipe.words.join(", ")}`,
    "It has run to its end, because curl cannot publish to a queue.",
  ];
  return { scenario: recipeScenario(recipe), isPlayed: true, manual: [], words };
}
