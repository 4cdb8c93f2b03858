/** Decides which steps of a failure `again --keep` runs, and which requests the user sends by hand. */

import { GROUP_SCENARIOS } from "../../model/run/related.ts";
import type { Step } from "../../model/run/scenario.ts";
import { isOfScenarios, JOURNEY, type TestChoice } from "../../model/run/test-choice.ts";
import { recipeScenario } from "../../operations/plan/recipe-scenario.ts";
import { dividedRecipe, type ManualStep } from "../../operations/run/debug-recipe.ts";
import type { ReportedRecipe } from "../../report/report.ts";
import type { RecordedViolation } from "./recorded-violation.ts";

export interface Session {
  readonly tests: TestChoice;
  readonly isPlayed: boolean;
  readonly manual: readonly ManualStep[];
  /**
   * All steps of the recipe. Absent if the failure has no recipe, in which case `tests` are those that found it.
   */
  readonly recipe?: readonly Step[];
  /** Text that describes the failure, and the steps that Idemproof has already run. */
  readonly before: readonly string[];
  /** Text that explains what the curl lines do. */
  readonly words: readonly string[];
}

export function sessionOf(replay: RecordedViolation): Session {
  const { report, violation, target, tests, ofRecipe } = replay;
  const recipe = report.causes?.find((cause) => cause.violation === violation.id)?.recipe;
  const isQueued = Object.values(target.file.deliveries ?? {}).some(({ queue }) => queue !== undefined);
  const { expected, actual, operation: endpoint = "" } = recipe?.failure ?? violation;
  const failure = [`Expected: ${expected}`, `Found in the run: ${actual}`];
  const expires = target.file.operations[endpoint]?.sign === undefined ? [] : [SIGNED];
  if (recipe !== undefined) {
    const ofGroup =
      ofRecipe &&
      (violation.route ? journeySession(ofRecipe.tests) : groupSession(ofRecipe.tests, violation.action !== undefined));
    const session = ofGroup ?? (isQueued ? queuedSession(recipe) : recipeSession(recipe, expires));
    const before = [`Recipe: ${recipe.words.join(", ")}`, ...failure, ...session.before];
    return { ...session, before, recipe: recipe.steps as readonly Step[] };
  }
  const [caller = ""] = Object.keys(target.file.callers);
  const attempt = { operation: "by-hand", endpoint, caller };
  const id = scenarioIdOf(tests);
  const isRelated = Object.values(GROUP_SCENARIOS).includes(id);
  const canSend = !isQueued && !isRelated && endpoint in target.file.operations;
  return {
    tests,
    isPlayed: true,
    manual: canSend ? [[attempt], [attempt]] : [],
    before: [...failure, `This failure has no recipe, so the whole scenario ${id} has run.`],
    words: canSend
      ? ["These lines send only a plain request and its retry, so they may not show the failure.", ...expires]
      : [],
  };
}

/** The id under which the history has the requests of a session. */
export function scenarioIdOf(tests: TestChoice): string {
  return (isOfScenarios(tests) && tests[0]?.id) || JOURNEY.id;
}

const SIGNED = "Their signature has the present time. If the service refuses it as too old, start again.";

function recipeSession(recipe: ReportedRecipe, expires: readonly string[]): Session {
  const { played, manual } = dividedRecipe(recipe.steps as readonly Step[]);
  const isRace = manual.some((step) => "length" in step && step.length > 1);
  const isPlayed = played.length > 0;
  const words = [
    isPlayed ? "These lines go on from there." : "These lines send the recipe. Their keys are new only the first time.",
    ...(isRace
      ? ["The requests must overlap. If they miss each other, use a breakpoint, or let Idemproof send them."]
      : []),
    ...expires,
  ];
  const before = isPlayed ? ["Idemproof has played the steps that curl cannot, such as a fault:"] : [];
  return { tests: [{ ...recipeScenario(recipe), plan: () => played }], isPlayed, manual, before, words };
}

function journeySession(tests: TestChoice): Session {
  const before = ["Idemproof has recorded the journey, and played this trial:"];
  return { tests, isPlayed: true, manual: [], before, words: ["The stores are as the trial has left them."] };
}

function groupSession(tests: TestChoice, isKeyless: boolean): Session {
  const recipe = isKeyless ? "This kind of recipe" : "A recipe of related messages";
  const before = [`Idemproof has played it to its end. ${recipe} has no curl lines:`];
  const words = ["Clean sequences with other objects run before and after the recipe. They are not shown."];
  return { tests, isPlayed: true, manual: [], before, words };
}

function queuedSession(recipe: ReportedRecipe): Session {
  const before = ["Idemproof has played it to its end, because curl cannot publish to a queue:"];
  return { tests: [recipeScenario(recipe)], isPlayed: true, manual: [], before, words: [] };
}
