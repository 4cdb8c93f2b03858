/**
 * Benchmarks journeys. It uses the bench's usual schedule and statistics, with the virtual users and database totals of
 * a load. The routes of a target are measured one after another, and several targets at the same time.
 */
import { join } from "node:path";
import { Failure, messageOf } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import { emptyOf } from "../../../history/report-directory.ts";
import type { Target } from "../../../model/target/target.ts";
import { now } from "../../journeys/ready-journeys.ts";
import { Sender } from "../../sender/sender.ts";
import { checkNames } from "../bench.ts";
import { type BenchOptions, inFlightMaxOf } from "../bench-options.ts";
import { finishedReport, type MeasuredLoad } from "../finished-report.ts";
import { generateWith } from "../generator.ts";
import type { BenchReport } from "../report/bench-report.ts";
import { type Loaded, plannedTimesOf, type SendRound, underLoad } from "../rounds.ts";
import { REPORT_FILES } from "../target-bench.ts";
import { JourneyTarget } from "./journey-target.ts";
import type { RouteTraffic } from "./route-traffic.ts";

/** `route`: the text of `--route`. Default: each route with a key. */
export async function benchRoutes(
  targets: readonly Target[],
  route: string | undefined,
  options: BenchOptions,
): Promise<BenchReport> {
  checkNames(targets);
  const { against } = options;
  const opened: JourneyTarget[] = [];
  const startedAt = new Date();
  using sender = new Sender(options.timeoutMs);
  try {
    await emptyOf(options.directory, REPORT_FILES);
    const inFolder = (name: string) => ({ ...options, directory: join(options.directory, name) });
    for (const target of targets) {
      const open = () =>
        JourneyTarget.open(target, route, sender, inFolder(targets.length > 1 ? target.file.name : ""));
      const one = await (against?.openBranch(open) ?? open());
      opened.push(one);
      const base = await against?.openBase((old) => JourneyTarget.openBase(old, one, sender, inFolder(old.file.name)));
      if (base) opened.push(base);
    }
    const loads = await measureAll(opened, options);
    return finishedReport(loads, { ...options, startedAt, durationMs: Date.now() - startedAt.getTime() });
  } finally {
    options.progress.step("stopping the environment");
    await Promise.all(opened.map((one) => one[Symbol.asyncDispose]()));
  }
}

interface Member {
  readonly target: JourneyTarget;
  readonly route: RouteTraffic;
}

async function measureAll(targets: readonly JourneyTarget[], options: BenchOptions): Promise<readonly MeasuredLoad[]> {
  const { signal, progress } = options;
  const groups = options.against ? groupsByName(targets) : groupsByPlace(targets);
  const loads: (readonly [readonly Member[], Loaded])[] = [];
  const gaps: string[] = [];
  try {
    for (const members of groups) {
      const routes = members.map(({ route }) => route);
      loads.push([members, await underLoad(routes, senderTo(members, options), options)]);
    }
    progress.step("playing the journeys to their end");
    for (const target of targets) await target.finishUsers();
  } catch (error) {
    // If some routes were already measured, reports them and notes the error, instead of throwing.
    if (loads.length === 0 || !(error instanceof Failure || signal.aborted)) throw error;
    const left = groups.slice(loads.length).flatMap((members) => members.map(({ route }) => route.operation.name));
    if (!signal.aborted) gaps.push(messageOf(error));
    if (left.length > 0) gaps.push(`not measured: ${left.join(", ")}`);
  }
  progress.step("judging");
  for (const target of targets) await target.judge(gaps, signal);
  const measured: MeasuredLoad[] = [];
  for (const [members, loaded] of loads) {
    const own = [];
    for (const { target, route } of members) own.push(await target.measuredAt(route));
    measured.push({ ...loaded, targets: own, baseGap: targets[1]?.unplayable.get(own[0]?.operation.name ?? "") });
  }
  return measured;
}

/** Different services may name their routes differently, so the first route of each is measured together, and so on. */
function groupsByPlace(targets: readonly JourneyTarget[]): readonly (readonly Member[])[] {
  return Array.from({ length: Math.max(...targets.map(({ routes }) => routes.length)) }, (_, at) =>
    targets.flatMap((target) => target.routes.slice(at, at + 1).map((route) => ({ target, route }))),
  );
}

/** Each route of the branch is measured with the same route of the base. */
function groupsByName(targets: readonly JourneyTarget[]): readonly (readonly Member[])[] {
  const members = targets.flatMap((target) => target.routes.map((route) => ({ target, route })));
  return [...grouped(members, ({ route }) => route.operation.name).values()];
}

function senderTo(members: readonly Member[], { signal, progress }: BenchOptions): SendRound {
  const name = members[0]?.route.operation.name;
  return async (schedule, load) => {
    const onStart = (index: number): void => {
      if (index % (2 * load.rate) === 0)
        progress.scenario(index + 1, schedule.length, `${name} at ${load.rate} a second`);
    };
    const generated = await generateWith(
      schedule,
      { now, signal },
      { inFlightMax: inFlightMaxOf(load), signal, onStart },
      async (request, intended) => members[request.target]?.route.measure(request, intended),
    );
    const measured = schedule.slice(0, generated.started).filter(({ block }) => block >= 0);
    const planned = plannedTimesOf(members, measured, generated);
    return { generated, planned, isCut: members.some(({ target }) => target.loss !== null) };
  };
}
