/**
 * This folder turns judged trials into what a person reads: one row for each route, and one entry for each cause.
 *
 * Say that five races of `POST /orders` have each left a second order.
 *
 * 1. failed-trial.ts reads what each trial did, and route-problem.ts words its headline.
 * 2. route-advice.ts looks for a repair whose precondition is in the recorded statements. The rules are in repairs/.
 *    Here both requests read the key before either wrote it. route-source.ts names the line of code.
 * 3. route-causes.ts makes one cause of the five, because one change repairs them. Its recipe is the leading trial.
 * 4. route-table.ts gives the route the result `fail`, with the headline as its reason.
 *
 * The result is data in `report.json`. `report/reporters/` formats it for the terminal, HTML, Markdown, and JUnit.
 */
import type { JourneyReport } from "../../report/journey-report.ts";
import { routeFailuresOf } from "./route-causes.ts";
import { routeRows } from "./route-table.ts";

export const journeyReport: JourneyReport = { failures: routeFailuresOf, rows: routeRows };
