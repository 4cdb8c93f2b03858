/** Sends changed copies of a recorded request after it, and sees whether they do the work that a plain repeat skips. */

import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { isRecordTable } from "../../../model/run/usual-names.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { keepChangedSecrets, keepSecretsOf } from "../../../service/recorded-secrets.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import type { PlaySetting } from "../../play/play.ts";
import { RouteSetting } from "../../play/route-setting.ts";
import { textOf } from "../../play/service/renaming.ts";
import { QUIET_MS } from "../../play/service/waits.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { quietMsOf } from "../record-test.ts";
import type { Reaction } from "./bisect.ts";

export type ProbeSetting = Pick<PlaySetting, "service" | "target">;

export interface Probed {
  readonly isSuccess: boolean;
  readonly status: number;
  readonly changes: readonly StateChange[];
  /** The state afterwards. */
  readonly end: Checkpoint;
}

export interface Probe {
  /** What the unchanged request does when it comes again. */
  readonly repeat: Probed;
  /** Sends a copy. By default it follows the recorded request. */
  send(copy: HttpRequest, from?: Checkpoint): Promise<Probed>;
  hasRun(result: Probed): boolean;
  reactionTo(copy: HttpRequest): Promise<Reaction>;
}

/**
 * Returns undefined if a repeat writes everywhere that the first request did.
 * `isRecord` tells logs and tables of keys from effects. They count only if the request has no other write to skip.
 */
export async function probeOf(
  setting: ProbeSetting,
  request: JourneyRequest,
  isRecord = isRecordTable,
): Promise<Probe | undefined> {
  const prompt = setting.target.state.changes(request.before, request.responded);
  const isPrompt = ({ place }: StateChange): boolean => prompt.some((one) => one.place === place);
  // Waiting for a job is slow, so first see whether the handler itself recognises the repeat.
  for (const awaitsJobs of request.changes.every(isPrompt) ? [false] : [false, true]) {
    const writes = request.changes.filter((one) => awaitsJobs || isPrompt(one));
    if (writes.length === 0) continue;
    const send = (copy: HttpRequest, from = request.settled) => sendCopy(setting, request, copy, from, awaitsJobs);
    const repeat = await send(request.request);
    const skipped = writes.filter((one) => !repeat.changes.some((other) => isSameWrite(one, other)));
    const effects = skipped.filter(({ place, expires }) => !expires && !isRecord(place));
    const work = effects.length > 0 ? effects : skipped;
    if (work.length === 0) continue;
    const isWork = (one: StateChange): boolean =>
      work.some(({ place }) => place === one.place) && !repeat.changes.some((other) => isSameWrite(one, other));
    const hasRun = ({ isSuccess, changes }: Probed): boolean => isSuccess && changes.some(isWork);
    const reactionTo = async (copy: HttpRequest): Promise<Reaction> => {
      if (hasRun(await send(copy))) return "runs";
      return hasRun(await send(copy, request.before)) ? "same" : "invalid";
    };
    return { repeat, send, hasRun, reactionTo };
  }
  return undefined;
}

/** Whether `other` writes in the same way as `one`. An update must change at least the same columns. */
function isSameWrite(one: StateChange, other: StateChange): boolean {
  const hasColumns = Object.keys(one.was ?? {}).every((column) => column in other.cells);
  return one.place === other.place && one.kind === other.kind && hasColumns;
}

export async function sendCopy(
  setting: ProbeSetting,
  recorded: JourneyRequest,
  copy: HttpRequest,
  from: Checkpoint,
  awaitsJobs: boolean,
): Promise<Probed> {
  const request = copy === recorded.request ? copy : (recorded.sign?.(copy) ?? copy);
  keepSecretsOf({ url: request.path, headers: request.headers, body: bodyTextOf(request) });
  keepChangedSecrets(textOf(recorded.request), textOf(request));
  const name = `${recorded.name}, changed`;
  const { plays, target } = new RouteSetting(setting, { ...recorded, name, request }, from);
  const play = await plays.send(sequenceTrial("clean", [name]), (one) => one.send([name], 0));
  // Work that follows the response without a poll would otherwise write into the next play.
  const isLate = !target.noise.isEqual(target.state.changes(recorded.responded, recorded.settled), []);
  await target.waits.drain(QUIET_MS);
  await target.waits.settle(
    awaitsJobs || (isLate && target.polls.size === 0) ? quietMsOf(recorded) : QUIET_MS,
    awaitsJobs ? POLL_MS_MAX : 0,
  );
  const end = await target.state.checkpoint();
  const changes = target.state.changes(play.base, end).filter((one) => !target.noise.isEqual([one], []));
  return { isSuccess: play.open.length === 0, status: play.end.responses[0]?.status ?? 0, changes, end };
}
