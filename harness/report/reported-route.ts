/** The table of routes in a report, and what a violation says about its route. */

import { z } from "zod";
import { CANDIDATE_STATES } from "../model/run/candidates.ts";
import { DAMAGES } from "../model/run/damage.ts";
import { CELL_STATES, SITUATION_IDS, TRIAL_RESULTS } from "../model/run/scorecard.ts";
import { TRIAL_FAMILIES } from "../model/run/trial-identity.ts";
import { reportedSource } from "./reported-trace.ts";

const reportedTrial = z.strictObject({
  family: z.enum(TRIAL_FAMILIES),
  name: z.string().describe("The same in each run, such as `an error at a write to orders`"),
  nth: z.int().optional().describe("From 2: which of several equal statements or calls it disturbs"),
  hasDuplicate: z.literal(true).optional().describe("A duplicate arrives while its fault is held back"),
  partner: z.string().optional().describe("The other route of a race"),
  wrong: z.array(z.string()).optional().describe("All that ends wrong, such as `orders: extra`"),
  columns: z.array(z.string()).optional().describe("The columns among that. Left out if not recorded"),
  circumstance: z.string().optional().describe("With `wrong`: if it differs within a family, the defects may differ"),
  mayVary: z.array(z.string()).optional().describe("For a burst: the places that may also end wrong by chance"),
});

export type ReportedTrial = z.output<typeof reportedTrial>;

export function testedAmong(routes: readonly ReportedRoute[]): number {
  return routes.filter(({ result, repeat }) => result === "fail" || repeat !== undefined).length;
}

const reportedCandidate = z.strictObject({
  id: z.string().describe("What would be tried. The same in each run of one test on one service"),
  state: z.enum(CANDIDATE_STATES),
  rule: z.string().optional().describe("The rule that makes it implied or impossible"),
  reason: z.string().optional().describe("Why it is open, or why its rule holds"),
  blocksPass: z.literal(true).optional().describe("It is open, and makes the run inconclusive"),
  rank: z
    .number()
    .optional()
    .describe("The open candidate with the highest rank gives the cell its reason. Default: 0"),
});

const reportedCell = z.strictObject({
  situation: z.enum(SITUATION_IDS),
  state: z.enum(CELL_STATES).describe("`limit`: not tested, for a stated reason. `impossible`: it cannot occur"),
  reason: z.string().optional().describe("Why it has no tick, or a remark on its tick"),
  partners: z.array(z.string()).optional().describe("In the column `races`: the routes with which it has raced"),
  trialsLeft: z.int().optional().describe("If the run ended early: about how many trials its list still has"),
  trials: z.array(z.strictObject({ name: z.string(), result: z.enum(TRIAL_RESULTS), detail: z.string().optional() })),
  candidates: z
    .array(reportedCandidate)
    .optional()
    .describe("Journeys only: what the mark rests on. An open one allows no tick"),
});

export const reportedRoute = z.strictObject({
  route: z.string().describe("The method and the path, such as `POST /orders/:id/ship`"),
  result: z
    .enum(["pass", "fail", "inconclusive", "skip"])
    .describe(
      "`skip`: it was not tested. With `repeat`: no trial failed, but its repeat is not safe, or its pass is not proved",
    ),
  repeat: z
    .enum(["same-response", "changes-nothing", "other-response", "refused", "server-error", "runs-again"])
    .optional()
    .describe("What the same request does when it comes again. Left out if the run did not see that"),
  status: z.int().optional().describe("The status of that repeat"),
  reason: z.string().optional().describe("Why it does not pass, or what limits its pass"),
  cells: z
    .array(reportedCell)
    .optional()
    .describe("Its row of the scorecard. Left out for a route to which nothing was sent, and if not recorded"),
  isUnreached: z.literal(true).optional().describe("The code has it, and no journey reaches it"),
  operations: z.array(z.string()).describe("Its operations in the target file, or its requests in the journeys"),
  notes: z.array(z.string()).optional().describe("Differences that fail nothing"),
  serverErrors: z.array(z.string()).optional().describe("Those of `notes` that are about a server error"),
  roles: z
    .array(
      z.strictObject({
        name: z.string().describe("A table or a column"),
        kind: z.enum(["keys", "cache", "request-log", "log"]),
        source: z.enum(["experiment", "snapshot", "name"]),
      }),
    )
    .optional()
    .describe("The places that count as no effects, and why"),
  leftMs: z
    .number()
    .optional()
    .describe("If the run ended early: an estimate of the time that the remaining trials need"),
  notCompared: z.array(z.string()).optional().describe("The columns on which its baselines disagree"),
  key: z
    .strictObject({
      checks: z.array(
        z.strictObject({
          scenario: z.string(),
          situation: z.string().describe("The scenario in words, such as `no key`"),
          got: z.string().optional().describe("A status, `the first response`, `waits`, or `runs`"),
          notChecked: z.string().optional().describe("Instead of `got`: why the route could not be tested for this"),
        }),
      ),
      notChecked: z.string().optional().describe("Why the route has no checks"),
    })
    .optional()
    .describe("Only for a route of a journey that has a key: what it does in each situation of a contract"),
  identity: z
    .strictObject({
      parts: z.array(z.string()).describe("The parts whose change makes the request run again"),
      unknown: z.array(z.string()).describe("The parts that were not varied"),
      ignored: z.array(z.string()).optional().describe("The fields whose change gets a success without an effect"),
      headerTwice: z.string().optional().describe("What a retry gets that has the header of its key twice"),
    })
    .optional()
    .describe("Which requests the service takes for the same operation"),
  snapshotWithoutLogs: z.string().optional().describe("Its snapshot, if that has no `logs` line"),
  trials: z
    .array(reportedTrial)
    .optional()
    .describe(
      "The trials that a journey has played. With `wrong`: it looked like a failure of its family, and was played only once",
    ),
  obstacles: z
    .array(z.string())
    .optional()
    .describe("What keeps a run from passing, unless it concerns only the trials of known failures"),
  ofSnapshot: z
    .array(z.string())
    .optional()
    .describe("The `obstacles` whose only cause is a snapshot that is missing, or no longer fits the test"),
  doubts: z
    .array(
      z.strictObject({
        reason: z.string(),
        trial: reportedTrial.optional(),
        isRateLimited: z.literal(true).optional(),
      }),
    )
    .optional()
    .describe("All that is undecided in its cells, apart from questions. `trial` could not be played or confirmed"),
  writes: z.array(z.string()).optional().describe("The tables and kinds of keys that its trials have changed"),
});

export type ReportedRoute = z.output<typeof reportedRoute>;

export const stepAtFault = z.strictObject({
  text: z.string().describe("A statement without its values, or a call"),
  route: z.string().optional().describe("The route that sent it, if that is known"),
  isShared: z.literal(true).optional().describe("It belongs to the code for keys, which routes share"),
  source: reportedSource.optional(),
});

export const failedRoute = z.strictObject({
  name: z.string().describe("As in `routes`"),
  alias: z.string().optional().describe("A second name by which known failures may list the route"),
  partners: z.array(z.string()).describe("The other routes of its trial"),
  disturbance: z.enum(["repeat", "race", "order", "fault", "other-request"]).describe("The kind of its trial"),
  identity: reportedTrial.optional().describe("What known failures are compared by. Left out if not recorded"),
  places: z.array(z.string()).describe("The tables and calls that end wrong, the worst first, or `response`"),
  column: z.string().optional().describe("The column that is wrong in the first place"),
  damage: z.enum(DAMAGES).optional().describe("The worst that it does. Failures are shown in the order of this list"),
  isOfNewRows: z.literal(true).optional().describe("The first place has too many or too few new rows"),
  problem: z.string().describe("The headline, without the route"),
  trial: z.string(),
  trigger: z.string().optional().describe("The trial in plain words"),
  got: z.string(),
  expected: z.string(),
  details: z.array(z.string()),
  harms: z
    .array(z.strictObject({ site: z.string(), text: z.string() }))
    .optional()
    .describe("Each table, column, or call that ends wrong, with its figures. The first is that of the headline"),
  regression: z
    .strictObject({ line: z.string().optional().describe("The line of the target file that accepts it") })
    .optional()
    .describe("It fails because the snapshot has another behaviour. Without `line`, only a new snapshot accepts it"),
  atFault: stepAtFault.optional().describe("The step that the repair changes"),
  source: reportedSource.optional().describe("The line of code to change, and then its callers"),
});

export type FailedRoute = z.output<typeof failedRoute>;

export function routeHeadline({ name, problem }: FailedRoute): string {
  return `${name}: ${problem}`;
}

/** Such as `POST /orders with a repeat (orders: extra)`. */
export function failedTrialText(route: FailedRoute): string {
  const { name, identity } = route;
  return identity?.wrong ? `${name} with ${wrongTrialText(identity)}` : routeHeadline(route);
}

export function wrongTrialText({ name, wrong = [] }: ReportedTrial): string {
  return `${name} (${wrong.join(", ")})`;
}

/**
 * A sort key, lowest for the worst failure. Serious damage comes first, then other rows, then messages, then the rest.
 * Within each class, failures that need an injected fault come last.
 */
export function severityOf({ damage = "other", disturbance }: FailedRoute): number {
  const kind = Math.max(0, DAMAGES.indexOf(damage) - DAMAGES.indexOf("lost-write"));
  const tier = 2 * kind + Number(disturbance === "fault");
  return tier * DAMAGES.length + DAMAGES.indexOf(damage);
}

/** The worst failure of the route `name`, or undefined if it has none. */
export function worstOf(failures: readonly (FailedRoute | undefined)[], name: string): FailedRoute | undefined {
  const own = failures.flatMap((one) => (one?.name === name ? one : []));
  return own.sort((one, other) => severityOf(one) - severityOf(other))[0];
}
