/**
 * Builds journey reports for tests. By default, one fault-free request to a route inserts one row into the route's
 * table.
 */

import { judgeRun } from "../../api/judge/judge-run.ts";
import { reportOf } from "../../api/reports/run-report.ts";
import { historyOf } from "../../history/history-builder.ts";
import { type StoredFacts, type StoredTrial, upgradedRoute } from "../../history/upgrade/route.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Event } from "../../model/run/event.ts";
import type { TrialEnd } from "../../model/run/route-facts.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import type { TracedStatement } from "../../model/run/trace.ts";
import type { KnownFile } from "../../report/known-file.ts";
import type { Report } from "../../report/report.ts";
import { groupOf } from "./group-sketch.ts";
import { answer, HistorySketch, SCENARIO } from "./history-builder.ts";

/** A statement of the first (0) or second (1) request. It commits by itself, unless `more` names a transaction. */
export type StatementSketch = readonly [request: 0 | 1, text: string, more?: Partial<TracedStatement>];

export interface RouteSketch extends Partial<StoredFacts> {
  readonly route: string;
  readonly table?: string;
  /** The number of rows that the route's only trial leaves. `statuses` has the statuses of its two requests. */
  readonly rows?: number;
  readonly statuses?: readonly [number, number];
  /** Replaces `table` and `rows`. It gives the changes of one clean request, of two, and of the trial. */
  readonly changes?: Partial<Record<"once" | "twice" | "actual", readonly StateChange[]>>;
  /** Both requests go to one replica, so the trace cannot tell their steps apart. */
  readonly isOneReplica?: boolean;
  readonly trial?: Partial<StoredTrial>;
  readonly end?: Partial<TrialEnd>;
  readonly statements?: readonly StatementSketch[];
}

/** Builds the report of a run that tested only the route in `group`. */
export function reportOfGroup(group: RouteGroup): Report {
  const sketch = new HistorySketch().withoutGroundTruth();
  for (const { reference } of group.trials) sketch.attempt({ operation: reference, key: null }, 0, 20, answer(201));
  return reportOf(judgementWith(sketch, [group], []));
}

export function reportOfRoutes(
  routes: readonly RouteSketch[],
  untested: readonly string[] = [],
  known?: readonly KnownFile[],
  isOutOfTime = false,
): Report {
  return reportOf(judgementOfRoutes(routes, untested, isOutOfTime), known);
}

/** `later` are events that follow the end of the run. */
export function judgementOfRoutes(
  routes: readonly RouteSketch[],
  untested: readonly string[] = [],
  isOutOfTime = false,
  later: readonly Event[] = [],
): Judgement {
  const sketch = new HistorySketch().withoutGroundTruth();
  for (const [index, { statuses = [201, 201], isOneReplica }] of routes.entries())
    for (const [replica, status] of statuses.entries())
      sketch.attempt(
        { operation: `trial-${index}`, key: null, replica: isOneReplica ? 0 : replica },
        0,
        20,
        answer(status),
      );
  return judgementWith(sketch, routes.map(groupOfRoute), untested, isOutOfTime, later);
}

function judgementWith(
  sketch: HistorySketch,
  routes: readonly RouteGroup[],
  untested: readonly string[],
  isOutOfTime = false,
  later: readonly Event[] = [],
): Judgement {
  const groups = routes.map((group): Event => ({ type: "related", at: 30_000, scenario: SCENARIO, group }));
  const events = sketch
    .events()
    .map(
      (event): Event =>
        event.type === "run" ? { ...event, run: { ...event.run, groupKinds: ["journey"], untested } } : event,
    )
    .map(
      (event): Event =>
        isOutOfTime && event.type === "scenario" && event.state === "finished"
          ? { ...event, state: "skipped", title: "Tested", reason: "no time", kind: "no-time", isCutShort: true }
          : event,
    );
  return judgeRun(historyOf([...events.toSpliced(-2, 0, ...groups), ...later]));
}

export function groupOfRoute(sketch: RouteSketch, index: number): RouteGroup {
  const {
    table = "orders",
    rows = 1,
    statuses = [201, 201],
    changes = {},
    trial,
    end,
    statements = [],
    isOneReplica,
    ...facts
  } = sketch;
  const name = `${facts.route} #${index + 1}`;
  const played = (count: number, got: readonly number[], given?: readonly StateChange[]): StoredTrial => ({
    reference: `clean-${index}-${got.length}`,
    kind: "clean",
    sent: got.map(() => name),
    words: name,
    values: {},
    refused: {},
    isUnfinished: false,
    end: {
      changes:
        given ??
        Array.from({ length: count }, (): StateChange => ({ place: table, kind: "insert", cells: { amount: "5" } })),
      responses: got.map((status) => ({
        member: name,
        status,
        reading: status < 400 ? "success" : status < 500 ? "refusal" : "unknown",
      })),
    },
  });
  const own = played(rows, statuses, changes.actual);
  const tried: StoredTrial = {
    ...own,
    reference: `trial-${index}`,
    kind: "repeat",
    words: "two requests",
    hasOneDatabase: true,
    end: { ...own.end, ...(!end?.isUnconfirmed && { isSecondPlay: true }), ...end },
    trace: {
      steps: statements.map(statementOf).map((step) => (isOneReplica ? { ...step, replica: 0 } : step)),
      isCut: false,
      hasStatements: true,
      ...(trial?.hasOneDatabase === false && { hasSeveralDatabases: true }),
      logs: [],
    },
    ...trial,
  };
  // The upgrade of format 1 fills in the facts that the sketch leaves out.
  return upgradedRoute({
    ...groupOf({ name, kind: "journey", measures: {}, members: [name] }, []),
    facts: {
      journey: "smoke",
      onceBy: { [name]: "header" },
      repeat: { effect: "same-response", status: 201 },
      varying: {},
      unread: [],
      faultMay: {},
      ...facts,
    },
    trials: [
      played(0, []),
      played(1, [201], changes.once),
      ...(changes.twice ? [played(2, [201, 201], changes.twice)] : []),
      tried,
    ],
  });
}

function statementOf([replica, text, more]: StatementSketch, index: number): TracedStatement {
  const isRead = /^(select|get) /.test(text);
  const tables = (/(?:from|into|update) (\w+)/.exec(text) ?? /^\w+ (\S*:\S*)/.exec(text))?.slice(1) ?? [];
  const at = more?.at ?? 100 * (index + 1);
  return {
    type: "statement",
    at,
    endedAt: at + 10,
    replica,
    names: [],
    connection: replica,
    transaction: index,
    text,
    ...(isRead
      ? { kind: "read", reads: tables, writes: [], result: "SELECT 1" }
      : { kind: "write", reads: [], writes: tables, result: "INSERT 0 1" }),
    ...more,
  };
}
