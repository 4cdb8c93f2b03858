/** Raises a question for the user about each new route that writes data, and that no test calls. */
import { lineText } from "../../core/source-line.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import { newQuestions } from "../../model/run/base-comparison.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { newRoutesIn } from "../../model/run/route-list.ts";

export function newRouteQuestions({ routeList }: RunHistory): readonly Question[] {
  const { journey = "" } = routeList ?? {};
  return newRoutesIn(routeList).map(({ route, code }) => ({
    name: route,
    harms: [],
    message: `${route} is new, and no test sends it${code ? ` (${lineText(code)})` : ""}. Add a request to your test`,
    choices: [{ when: "if it needs no test", line: answerLine({ journey, route }, "routes", "untested") }],
  }));
}

/**
 * Returns the reason why the run cannot pass if new routes have no test. The text names no source line, so that it
 * stays the same when the code is edited.
 */
export function newRouteReasons(history: RunHistory): readonly string[] {
  const routes = newQuestions(newRouteQuestions(history), history).map(({ name }) => name);
  const subject = routes.length === 1 ? "a new route" : "new routes";
  return routes.length === 0 ? [] : [`no test sends ${subject}: ${routes.join(", ")}`];
}
