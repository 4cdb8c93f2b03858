/** Gathers the questions that the routes raise, and says which of them prevent a pass. */

import { grouped } from "../../core/grouped.ts";
import { joinedQuestions, unclearPlaceReasons } from "../../model/judging/questions.ts";
import { newQuestions } from "../../model/run/base-comparison.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { hasRoutes, type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { boundQuestions } from "./bounds.ts";
import { identityQuestions } from "./identity-questions.ts";
import { sentTrials } from "./judge-trials.ts";
import { keyLifeQuestions } from "./key-life-questions.ts";
import { providerQuestions } from "./provider-doubts.ts";
import { recoveryQuestions } from "./recovery-question.ts";
import { callQuestions, routeQuestions } from "./repeat-question.ts";

/** One question for each table, column, call, or route with an unclear role, unless a failure proves its harm. */
export function roleQuestions({ scenarios }: Pick<RunHistory, "scenarios">): readonly Question[] {
  const groups = routeGroupsIn(scenarios);
  const trials = scenarios.filter(hasRoutes).flatMap(sentTrials);
  const ofTrials = grouped(
    trials.flatMap(({ doubts }) => doubts),
    ({ site }) => site,
  );
  const asked = [...ofTrials].map(([name, same]): Question => {
    const { message } = same.find(({ harm }) => harm === "twice") ?? same[0];
    return { name, harms: same.map(({ harm }) => harm), message, choices: same[0].choices };
  });
  const proved = trials.flatMap(({ proved }) => proved);
  return joinedQuestions([...asked, ...groups.flatMap(routeQuestions), ...groups.flatMap(aboutCalls)]).filter(
    ({ name, harms }) => !harms.every((harm) => proved.some((one) => one.site === name && one.harm === harm)),
  );
}

export function aboutCalls(group: RouteGroup): readonly Question[] {
  return [...callQuestions(group), ...providerQuestions(group)];
}

/**
 * The questions about what the service promises: whether unfinished work is resumed, when a key may expire, and which
 * requests are the same. Their scorecard cells keep the run from passing.
 */
export function promiseQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  return [recoveryQuestions, keyLifeQuestions, identityQuestions, boundQuestions].flatMap((ask) => ask(groups));
}

export function questionReasons(history: RunHistory): readonly string[] {
  const groups = routeGroupsIn(history.scenarios);
  const namesOf = (all: readonly Question[]) => [...new Set(newQuestions(all, history).map(({ name }) => name))];
  const repeats = namesOf(groups.flatMap(routeQuestions));
  // Questions about repeats need an answer, regardless of `tables.undecided`.
  const ofRepeats =
    repeats.length > 0 ? [`a repeat runs again on ${repeats.join(", ")}: answer \`once\` or \`allowed\``] : [];
  const isStrict = history.run?.undecided !== undefined;
  // The other questions prevent a pass by default. Otherwise a table's name could turn a failure into exit code 0.
  if (!isStrict && groups.every(({ facts }) => facts.acceptsQuestions)) return ofRepeats;
  const names = namesOf(
    roleQuestions(history).filter(({ name, isAboutProvider }) => !isAboutProvider && !repeats.includes(name)),
  );
  const routes = names.filter((name) => groups.some(({ facts }) => facts.route === name));
  return [
    ...ofRepeats,
    ...unclearPlaceReasons(names.filter((name) => !routes.includes(name))),
    ...(routes.length > 0
      ? [
          `Idemproof cannot tell whether what it found on ${routes.join(", ")} is a defect: answer each question with one of its lines`,
        ]
      : []),
    ...(isStrict && namesOf(recoveryQuestions(groups)).length > 0
      ? ["Idemproof cannot tell whether missing work comes back: answer the question with one of its lines"]
      : []),
  ];
}
