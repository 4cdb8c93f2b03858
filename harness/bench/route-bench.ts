/** `bench --route`: the schedule and the statistics of any bench, with the users and the sums of a load. */

import { join } from "node:path";
import { Failure } from "../core/fail.ts";
import { shellWord } from "../core/shell-word.ts";
import { endedProcessOf } from "../environment/running-target.ts";
import { emptyOf } from "../history/report-directory.ts";
import { isRead, type Journey, type JourneyStep, routesOf } from "../load/journeys/journey.ts";
import { now, readyJourneys } from "../load/journeys/ready-journeys.ts";
import type { Sums } from "../load/journeys/sums.ts";
import { verdictOf } from "../load/journeys/verdict.ts";
import { gapOf } from "../load/judging/findings.ts";
import { Sender } from "../load/sender/sender.ts";
import { directTransport } from "../load/traffic/transport.ts";
import { namesRoute } from "../model/run/route-choice.ts";
import type { Target } from "../model/target/target.ts";
import { checkNames } from "./bench.ts";
import { type BenchOptions, inFlightMaxOf } from "./bench-options.ts";
import { finishedReport, type MeasuredTarget } from "./finished-report.ts";
import { generateWith } from "./generator.ts";
import type { BenchReport } from "./report/bench-report.ts";
import { RouteTraffic } from "./route-traffic.ts";
import { blocksIn, scheduleOf } from "./schedule.ts";
import { checkDurable, REPORT_FILES } from "./target-bench.ts";

const LATE_WORK_MS = 60_000;
const NEEDS_OPERATIONS = "only for `operations`, which `idemproof init target.yaml --operations` adds";

/** `route`: the text of `--route`. Default: the first route with a key. */
export async function benchRoute(
  targets: readonly Target[],
  route: string | undefined,
  options: BenchOptions,
): Promise<BenchReport> {
  checkNames(targets);
  const opened: RouteTraffic[] = [];
  const startedAt = new Date();
  try {
    await emptyOf(options.directory, REPORT_FILES);
    for (const target of targets) {
      const directory = join(options.directory, targets.length > 1 ? target.file.name : "");
      opened.push(await open(target, route, { ...options, directory }));
    }
    return await measure(opened, startedAt, options);
  } finally {
    options.progress.step("stopping the environment");
    await Promise.all(opened.map(({ ready }) => ready[Symbol.asyncDispose]()));
  }
}

async function open(target: Target, route: string | undefined, options: BenchOptions): Promise<RouteTraffic> {
  const chosen: { step?: JourneyStep } = {};
  const onRecorded = (journeys: readonly Journey[]): void => {
    const step = stepOf(
      journeys.flatMap(({ steps }) => steps),
      route,
    );
    for (const journey of journeys) journey.steps = journey.steps.slice(0, journey.steps.indexOf(step) + 1);
    chosen.step = step;
  };
  const ready = await readyJourneys(target, { ...options, usesLinks: false, onRecorded });
  const last = ready.journeys[0]?.steps.at(-1);
  if (last === chosen.step && last?.isOnce) return new RouteTraffic(ready, last);
  await ready[Symbol.asyncDispose]();
  if (last !== chosen.step) throw new Failure("not-ready", [...ready.gaps, ...ready.notes].join("\n  "));
  throw new Failure(
    "usage",
    `--route: ${last?.route} does not promise to take effect once, so it has no replay. Choose a route with a key, or write \`once\` in \`routes\``,
  );
}

function stepOf(all: readonly JourneyStep[], route: string | undefined): JourneyStep {
  const writers = all.filter((one) => !isRead(one));
  const found = writers.filter((one) => (route === undefined ? one.hasKey : namesRoute(route, one.route)));
  const step =
    found.find(({ keyHeaders, isOnce }) => isOnce && keyHeaders.length > 0) ??
    found.find(({ isOnce }) => isOnce) ??
    found[0];
  if (step && (route === undefined || routesOf(found).length === 1)) return step;
  const what =
    route === undefined
      ? "no route has a key"
      : `${step ? "several routes match" : "no route that writes matches"} ${JSON.stringify(route)}`;
  throw new Failure("usage", `--route: ${what}. Expected one of: ${routesOf(step ? found : writers).join(", ")}`);
}

async function measure(all: readonly RouteTraffic[], startedAt: Date, options: BenchOptions): Promise<BenchReport> {
  const { load, signal, progress, timeoutMs } = options;
  using sender = new Sender(timeoutMs);
  const routes = await Promise.all(
    all.map(async (traffic) => {
      const { stage, plays } = traffic.ready;
      await checkDurable(stage);
      const operation = await traffic.operation(options.choices.again);
      const transport = directTransport(
        sender,
        stage.running.urls.map((url, number) => ({ number, url })),
      );
      return { traffic, operation, transport, before: await plays.settled() };
    }),
  );
  const schedule = scheduleOf(
    routes.flatMap(({ operation }, target) => operation.classes.map((name) => ({ target, class: name }))),
    load,
  );
  for (const [index, traffic] of all.entries())
    await traffic.prepare(
      schedule.filter(({ target }) => target === index),
      signal,
      progress.step,
    );
  const onStart = (index: number): void => {
    if (index % (2 * load.rate) === 0)
      progress.scenario(index + 1, schedule.length, `requests at ${load.rate} a second`);
  };
  const generated = await generateWith(
    schedule,
    { now, signal },
    { inFlightMax: inFlightMaxOf(load), signal, onStart },
    async (request, intended) => {
      const route = routes[request.target];
      await route?.traffic.measure(request, intended, route.transport, timeoutMs);
    },
  );
  progress.step("judging");
  const measured: MeasuredTarget[] = [];
  for (const [index, { traffic, operation, before }] of routes.entries()) {
    const sent = schedule.slice(0, generated.started).filter(({ target }) => target === index);
    measured.push({
      operation,
      planned: sent.flatMap(({ block, at }) => (block < 0 ? [] : generated.began + at)),
      measurements: traffic.measurements,
      exactCosts: { costs: new Map(), note: `database work is counted ${NEEDS_OPERATIONS}` },
      storage: { reason: `storage is measured ${NEEDS_OPERATIONS}` },
      cleanup: null,
      judged: {
        ...(await judged(traffic, before, signal)),
        attempts: sent.length,
        history: "",
        check: `idemproof run --route ${shellWord(operation.name)}`,
      },
    });
  }
  return finishedReport(measured, generated, blocksIn(schedule), {
    ...options,
    startedAt,
    durationMs: Date.now() - startedAt.getTime(),
  });
}

async function judged({ ready, books }: RouteTraffic, before: Sums, signal: AbortSignal) {
  const cut = signal.aborted ? "the bench was interrupted" : endedProcessOf(ready.stage.running);
  const { findings } =
    cut === null
      ? await verdictOf(ready, { books, before, hasFaults: false, leftMs: () => LATE_WORK_MS })
      : { findings: gapOf(cut) };
  const reasons = [...ready.gaps, ...findings.gaps];
  const violations = findings.violations.map(({ invariant, statement, count, message, expected, actual }) => ({
    invariant,
    statement,
    count,
    message,
    expected,
    actual,
  }));
  const verdict = violations.length > 0 ? "fail" : reasons.length > 0 ? "inconclusive" : "pass";
  const booksNote = ready.stage.state.rules ? "a bench of a route does not read `rules`" : null;
  return { verdict, reasons, violations, booksNote } as const;
}
