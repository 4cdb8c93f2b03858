/**
 * Executes one step of a trial: delivers a message, pauses its handler while other messages arrive, or delivers it with
 * a fault.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { withTimeLimit } from "../../../http/burst/time-limit.ts";
import type { ObjectStep } from "../../../model/run/trial-plan.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import type { Member } from "../../../service/sending/member.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import type { ScenarioStage } from "../../run/stage.ts";
import type { Group } from "../group.ts";
import { underFault } from "../handler-fault.ts";
import { meetingAtCall } from "./command-runs.ts";
import { holdingCommit } from "./held-commit.ts";
import { interleaveAgain } from "./interleave.ts";

/** The pauses before each redelivery of a refused message. */
export const REDELIVERY_MS = [0, 50, 250];
/** The shortest and longest time to pause a call or commit. The paused request must not time out. */
const HOLD_MS = { least: 250, most: 2_000 };

type Hold = Extract<ObjectStep, { do: "hold" }>;
type Pause = (pause: "afterOpeningMs" | "afterMessageMs") => Promise<void>;

export class ObjectSteps {
  readonly #stage: ScenarioStage;
  readonly #group: Group;
  readonly #pause: Pause;
  readonly #pauseMs: () => number;
  /** How long the first delivery of each member took. */
  readonly #tookMs = new Map<Member, number>();
  /**
   * The number of commits that a handler made, keyed by the trial's steps without the commit number. Trials that would
   * hold a later commit are skipped.
   */
  readonly #commits = new Map<string, number>();
  #turn = 0;

  constructor(stage: ScenarioStage, group: Group, pause: Pause, pauseMs: () => number) {
    this.#stage = stage;
    this.#group = group;
    this.#pause = pause;
    this.#pauseMs = pauseMs;
  }

  /** Chooses replicas round-robin. */
  nextReplica(): number {
    return this.#turn++;
  }

  /** False if the step holds a commit that, as an earlier trial showed, does not exist. */
  canReach(step: ObjectStep, steps: readonly ObjectStep[]): boolean {
    if (step.do !== "hold" || step.at === "call") return true;
    return step.at.commit <= (this.#commits.get(seriesOf(steps)) ?? Infinity);
  }

  /** Executes the step. Resolves to true if it sent a message whose background work may still follow. */
  async run(trial: Trial, step: ObjectStep): Promise<boolean> {
    const names = "members" in step ? step.members : [step.member];
    const members = names.flatMap((name) => this.memberOf(trial, name) ?? []);
    const [member, other] = members;
    if (member === undefined || members.length < names.length || trial.isMoot) return false;
    if (trial.isRefusedAtStart) return false;
    if (step.do === "hold") await this.#hold(trial, member, step);
    else if (step.do === "fail") await this.#fail(trial, member, step);
    else if (step.do === "interleave")
      await interleaveAgain(this.#stage, { trial, pair: [member, other ?? member], step, number: this.#turn++ });
    else
      await this.#send(
        trial,
        members,
        member.isOpening ? 0 : this.nextReplica(),
        step.do === "deliver" && step.isOneReplica,
      );
    if (member.isOpening) await this.#afterOpening(trial, member);
    return !member.isOpening || step.do === "hold";
  }

  async #afterOpening(trial: Trial, request: Member): Promise<void> {
    // Retry once after a server error, as a real client would.
    if (trial.plan.withheld === undefined && trial.open.includes(request)) await trial.sendAgain(request, 0);
    if (trial.isRefusedAtStart) {
      // Discard the trial if an event was withheld, because the operation may rightly refuse to run without it.
      trial.isMoot = trial.plan.withheld !== undefined;
      return;
    }
    await this.#pause("afterOpeningMs");
    await this.#group.flow?.goOn(trial);
  }

  async #fail(
    trial: Trial,
    member: Member,
    { fault, hasDuplicate }: Extract<ObjectStep, { do: "fail" }>,
  ): Promise<void> {
    const { signal, target } = this.#stage;
    const { responses } = member;
    const replica = this.nextReplica();
    const told: Outcome[] = [];
    let duplicate: Promise<void> | undefined;
    const meanwhile = (): Promise<void> => {
      duplicate = trial
        .send([member], () => replica + 1)
        .then((outcomes) => {
          told.push(...outcomes.filter((one) => responses?.promisesEffect(one)));
        });
      return untilEndedOrBlocked(duplicate, 2 * (this.#tookMs.get(member) ?? 0));
    };
    const send = async () => told.push(...(await trial.send([member], () => replica)));
    trial.isMoot = !(await underFault(this.#stage, { trial, member, fault, send, ...(hasDuplicate && { meanwhile }) }));
    await duplicate;
    const isScheduled = this.#group.kind === "scheduled";
    // Always run a scheduled job again, because it may report success although an item failed.
    if (isScheduled) told.length = 0;
    const isOver = (): boolean =>
      responses === undefined
        ? !trial.open.includes(member)
        : told.some((one) => (isScheduled ? responses.isAccepted(one) : responses.saysDone(one)));
    const waitsMs = (responses && !trial.isMoot && target.file.work?.comesBackMs) || [];
    for (const ms of isScheduled ? [waitsMs, REDELIVERY_MS].flat() : [REDELIVERY_MS, waitsMs].flat()) {
      if (isOver()) return;
      await sleep(ms, undefined, { signal });
      told.push(...(await trial.sendAgain(member, this.nextReplica())));
    }
  }

  async #hold(trial: Trial, held: Member, { at, meanwhile }: Hold): Promise<void> {
    const left = new Set(meanwhile);
    const ends: Promise<void>[] = [];
    const due = () => [...left].flatMap((name) => this.memberOf(trial, name) ?? []);
    const arrive = async (): Promise<void> => {
      const members = due();
      for (const { name } of members) left.delete(name);
      if (members.length === 0) return;
      const ended = this.#sendInTurn(trial, members);
      ends.push(ended);
      const workMs = members.reduce((sum, one) => sum + 2 * (this.#tookMs.get(one) ?? 0) + this.#pauseMs(), 0);
      await untilEndedOrBlocked(ended, workMs);
    };
    const send = () => this.#send(trial, [held], 0);
    const [proxy] = this.#stage.running.storeProxies;
    if (at === "call") await this.#group.flow?.duringCalls(arrive, send);
    else if (proxy !== undefined) {
      const hold = { ...at, isDue: () => ends.length > 0 || due().length > 0, meanwhile: arrive };
      const commits = await holdingCommit(proxy, hold, send);
      this.#commits.set(seriesOf(trial.plan.steps), commits);
      trial.isMoot = commits < at.commit;
    }
    await Promise.all(ends);
    if (held.isOpening && left.size > 0) await this.#pause("afterOpeningMs");
    if (!trial.isMoot) await this.#sendInTurn(trial, due());
  }

  /** Sends the members one at a time, to a replica other than the held one. */
  async #sendInTurn(trial: Trial, members: readonly Member[]): Promise<void> {
    for (const member of members) {
      await this.#send(trial, [member], 1);
      await this.#pause("afterMessageMs");
    }
  }

  async #send(trial: Trial, members: readonly Member[], replica: number, isOneReplica = false): Promise<void> {
    const from = performance.now();
    const send = () => trial.send(members, (index) => replica + (isOneReplica ? 0 : index));
    const needsMeeting = members[1]?.command !== undefined && this.#stage.running.storeProxies.length < 2;
    await (needsMeeting ? meetingAtCall(this.#stage, send) : send());
    for (const member of members) if (!this.#tookMs.has(member)) this.#tookMs.set(member, performance.now() - from);
  }

  memberOf(trial: Trial, name: string): Member | undefined {
    const { flow, members } = this.#group;
    return flow ? flow.memberOf(trial, name) : members.find((one) => one.name === name);
  }
}

/**
 * Waits for `ended` for about `workMs`, because it may be blocked by the held request. The caller gets its error by
 * awaiting it later.
 */
export async function untilEndedOrBlocked(ended: Promise<void>, workMs: number): Promise<void> {
  const limitMs = Math.min(Math.max(HOLD_MS.least, workMs), HOLD_MS.most);
  await withTimeLimit(ended, limitMs).catch(() => undefined);
}

function seriesOf(steps: readonly ObjectStep[]): string {
  return JSON.stringify(steps, (key, value) => (key === "commit" ? undefined : value));
}
