/** Sends one copy of a recorded request within a play, waits for its jobs, and reads what it has changed. */
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { describe } from "../../../../model/target/operation.ts";
import { asLogin } from "../../../../model/target/tokens.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { detailsOf } from "../../../play/baselines/play-difference.ts";
import type { Play } from "../../../play/play.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export interface Sent {
  readonly exchange?: JourneyRequest;
  readonly problem?: string;
}

/** Sends a copy of a recorded request. With `leavesJob`, the caller must wait for the request's background job. */
export async function sendAction(
  route: JourneyRoute,
  play: Play,
  recorded: JourneyRequest,
  copy: JourneyRequest,
  leavesJob = false,
): Promise<Sent> {
  const name = `${recorded.name} in a setup`;
  return sendAs(name, route, play, recorded, copy, leavesJob).finally(() => route.requests.delete(name));
}

/** Sends a copy of a request, and registers it under `name`, so that a trial can refer to it. */
export async function sendAs(
  name: string,
  { target, requests, learnt }: JourneyRoute,
  play: Play,
  recorded: JourneyRequest,
  copy: JourneyRequest,
  leavesJob = false,
): Promise<Sent> {
  if (copy !== recorded && isSealed(recorded)) return { problem: NO_SIGNER };
  const before = await target.state.present();
  requests.set(name, { ...copy, name });
  play.forget(name);
  const { length: stepCount } = target.gate.observed;
  // Treat the request as a login, so that a new token in its response is hidden in the service's log.
  const [read] = await asLogin(() => play.send([name], 0));
  const response = play.outcomes.at(-1);
  if (response?.kind !== "responded") return { problem: `${recorded.route} got no response` };
  const hasJob =
    recorded.steps.some(({ at }) => at.isLate) ||
    !target.noise.isEqual(target.state.changes(recorded.responded, recorded.settled), []);
  await target.waits.drain(learnt.quietMs);
  // In another state, the request may start a job that it did not start in the recording.
  const feedsPoll = target.gate.observed
    .slice(stepCount)
    .some(({ commits = [] }) =>
      commits.some(
        (table) => target.polls.reads(table) && recorded.changes.every(({ place }) => baseNameOf(place) !== table),
      ),
    );
  const awaitsJob = hasJob && !leavesJob && read?.reading === "success";
  if (feedsPoll || (awaitsJob && !(await endsAsRecorded(play, recorded, before))))
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  const settled = await target.state.checkpoint();
  const changes = target.state.changes(before, settled).filter((one) => !target.noise.isEqual([one], []));
  const exchange = {
    ...copy,
    name,
    response,
    outcome: response,
    before,
    responded: settled,
    settled,
    after: settled,
    changes,
    steps: target.gate.observed.slice(stepCount),
  };
  target.aliases.learn(exchange);
  if (read?.reading === "success") return { exchange };
  const [detail = ""] =
    response.status === recorded.response.status ? detailsOf(play, response, recorded.response) : [];
  return { exchange, problem: `${recorded.route} was refused with ${describe(response)}${detail}` };
}

/**
 * Waits only for the polling loops that are known to run jobs. Returns whether the request has then made the same
 * writes as in the recording. If so, slower loops had no work in the recording, and the caller need not wait for them.
 */
async function endsAsRecorded({ setting }: Play, recorded: JourneyRequest, before: Checkpoint): Promise<boolean> {
  const { target, learnt } = setting;
  const { jobPeriodMs } = target.polls;
  if (jobPeriodMs === 0) return false;
  await target.waits.settle(learnt.quietMs, jobPeriodMs);
  if (target.waits.isSettled(learnt.quietMs, POLL_MS_MAX)) return true;
  const writesOf = (changes: readonly StateChange[]): string =>
    String(changes.map(({ kind, place, was = {} }) => `${kind} ${place} ${Object.keys(was)}`).sort());
  const changes = target.state
    .changes(before, await target.state.checkpoint())
    .filter((one) => !target.noise.isEqual([one], []));
  return writesOf(changes) === writesOf(recorded.changes);
}
