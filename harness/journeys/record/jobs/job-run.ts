/** Records one run of a timed job, as if the test had sent it as a request. */

import { routeOfJob, type TimedJob } from "../../../model/run/timed-job.ts";
import { outcomeOfExit, RUN } from "../../../model/target/command.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import type { FixedRequest } from "../../play/route-requests.ts";
import { RouteSetting } from "../../play/route-setting.ts";
import { QUIET_MS } from "../../play/service/waits.ts";
import { type Checkpoint, changedRows } from "../../play/state/checkpoint.ts";
import type { ProbeSetting } from "../identity/probe.ts";
import { type Exchanged, PAUSES_MS, wayOf } from "../record-test.ts";

export function requestOfJob(job: TimedJob): FixedRequest {
  const [route, request] = [routeOfJob(job), { method: RUN, path: job.name, headers: {}, body: "" }];
  return {
    job,
    route,
    name: route,
    request,
    response: outcomeOfExit(0, ""),
    tookMs: 0,
    dependencies: [],
    onceBy: undefined,
    key: undefined,
  };
}

export async function runJob(setting: ProbeSetting, job: TimedJob, from: Checkpoint, replica = 0): Promise<Exchanged> {
  const own = requestOfJob(job);
  const calls = setting.service.running.dependencies?.log.calls ?? [];
  const { plays, target } = new RouteSetting(setting, own, from);
  const play = await plays.begin(sequenceTrial("clean", [own.name], { crossesReplicas: true }));
  const earlierCalls = calls.length;
  await play.send([own.name], replica);
  const responded = job.kind === "polls" ? play.base : await target.state.checkpoint();
  if (job.kind === "polls") await target.waits.settle(QUIET_MS, POLL_MS_MAX);
  if (changedRows(play.base, await target.state.checkpoint()).length > 0) {
    await target.waits.drain(PAUSES_MS.short);
    await target.waits.settle(PAUSES_MS.short, POLL_MS_MAX);
    target.gate.job.noteEnd();
  }
  const steps = [...target.gate.observed];
  return {
    request: own.request,
    pathTokens: [],
    outcome: play.outcomes[0] ?? null,
    tookMs: play.tookMs,
    before: play.base,
    responded,
    settled: await target.state.checkpoint(),
    way: wayOf(steps),
    reads: steps.flatMap(({ at, tables }) => (at.kind === "read" && !at.isLate ? tables : [])),
    steps,
    dependencies: [...new Set(calls.slice(earlierCalls).map(({ dependency }) => dependency))],
  };
}
