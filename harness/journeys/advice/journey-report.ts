/**
 * This folder turns judged trials into the report: one row for each route, and one entry for each root cause.
 *
 * For example, five races of `POST /orders` have each created a second order.
 *
 * 1. failed-trial.ts extracts what each trial did, and route-problem.ts writes its headline.
 * 2. route-advice.ts matches the traced statements against the rules in repairs/, to suggest a fix. Here both requests
 *    read the idempotency key before either wrote it. route-source.ts finds the line of code.
 * 3. route-causes.ts merges the five failures, because one change fixes them all, and picks one trial to reproduce.
 * 4. route-table.ts gives the route the result `fail`, with the headline as its reason.
 *
 * The result is data in `report.json`. `report/reporters/` formats it for the terminal, HTML, Markdown, and JUnit.
 */

import type { JourneyReport } from "../../report/findings.ts";
import { withAskedRepeats } from "./asked-repeats.ts";
import { routeFailuresOf } from "./route-causes.ts";
import { routeRows } from "./route-table.ts";

export const journeyReport: JourneyReport = { failures: routeFailuresOf, rows: routeRows, questions: withAskedRepeats };
