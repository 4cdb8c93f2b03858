/** Runs the target file's groups of related messages that have the kind `step.kind`, such as `inOrder`. */

import { isScheduledPair } from "../../../model/run/related.ts";
import type { RelatedStep } from "../../../model/run/scenario.ts";
import { membersIn, trialOf } from "../../../model/run/trial-steps.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { describe, type Outcome } from "../../../model/target/operation.ts";
import { isKeyless } from "../../../model/target/related.ts";
import type { Member } from "../../../service/sending/member.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { groupPlan } from "../../plan/trials/group-trials.ts";
import { learnSecret } from "../../run/calibration/signing-secret.ts";
import type { ScenarioStage } from "../../run/stage.ts";
import type { Group } from "../group.ts";
import type { Bookings } from "./bookings.ts";
import { checkCommand } from "./command-runs.ts";
import type { Course } from "./course.ts";
import { takesOtherObjects } from "./due-items.ts";
import { runGroup } from "./group-run.ts";
import { groupsOf } from "./groups.ts";
import { AT_ONCE, ObjectRunner } from "./object-runner.ts";

export async function runGroups(step: RelatedStep, stage: ScenarioStage): Promise<void> {
  const { scenario } = stage;
  for (const group of groupsOf(stage, step.isQuick && !step.only)) {
    if (group.kind !== step.kind || group.name !== (step.only?.group ?? group.name)) continue;
    const found = await runGroup(step, stage, (bookings) => courseOf(group, step.rounds, stage, bookings));
    stage.journal.record({ type: "related", at: stage.now(), scenario, group: found });
  }
}

async function courseOf(group: Group, rounds: number, stage: ScenarioStage, bookings: Bookings): Promise<Course> {
  const { kind, members } = group;
  bookings.takesAll = kind === "scheduled";
  const first = await warmUp(new ObjectRunner(stage, group, bookings, AT_ONCE));
  bookings.takesAll ||= await takesOtherObjects(new ObjectRunner(stage, group, bookings, AT_ONCE));
  const namesOf = (some: readonly Member[]) => some.map(({ name }) => name);
  const events = namesOf(members.filter(({ way }) => way !== "request"));
  // A command with interleavings gets one round of bursts. Each run starts a process, and interleavings find the same
  // races.
  const isExplored = members[0]?.command !== undefined && stage.running.storeProxies.length > 1;
  const all = groupPlan({ kind, members: namesOf(members), events }, isExplored ? 1 : rounds);
  const others = all.others.filter(({ steps, variant = "plain" }) =>
    members.some((one) => steps.flatMap(membersIn).includes(one.name) && one.message(first, variant)),
  );
  const runner = new ObjectRunner(stage, group, bookings, AT_ONCE);
  const course: Course = {
    runner,
    plan: { ...all, others },
    omitted: isKeyless(kind) || bookings.takesAll ? unseenIn(group) : untestedAlone(group, stage),
    async slowedBy({ quietMs, isUnnamed, isOfSetup }) {
      // Use pauses from now on even if the earlier trials stay valid, so that a fault cannot hit another object's job.
      runner.pace = {
        afterSetupMs: quietMs,
        afterOpeningMs: 0,
        afterMessageMs: quietMs,
        isInStep: !isUnnamed && !bookings.takesAll,
      };
      const needsPauses =
        kind === "inOrder" ||
        bookings.takesAll ||
        isUnnamed ||
        isOfSetup ||
        runner.trials.some(({ open }) => open.length > 0);
      return needsPauses ? { ...course, runner: new ObjectRunner(stage, group, bookings, runner.pace) } : course;
    },
  };
  return course;
}

/** Notes the members that no other scenario tests. GET requests are not listed, because they have no key to test. */
function untestedAlone({ name, members }: Group, { target }: ScenarioStage): readonly string[] {
  const alone = members
    .map((member) => member.name)
    .filter((one) => target.onlyMembers?.includes(one) && target.file.operations[one]?.request.method !== "GET");
  return alone.length === 0 ? [] : [`only the group ${name} sends ${alone.join(", ")}, without the other scenarios`];
}

function unseenIn({ name, kind, members, omitted = [] }: Group): readonly string[] {
  if (isScheduledPair({ kind, members }))
    return [
      `${members.map((one) => one.name).join(" and ")} overlapped without faults, and only more effects than in both of their orders would fail`,
    ];
  if (kind === "race") return [`the requests of ${name} got no faults. An operation with \`once\` gets them`];
  if (kind === "same")
    return [
      `the members of ${name} handle whatever is due, and got no faults. If each has that \`setup\` and \`scheduled: true\` in place of the group, they get faults and still overlap`,
    ];
  if (kind === "scheduled")
    return [
      `all runs of ${name} came on one day, for a few items. A guard that depends on the date, and a limit on the size of a batch, were not tested`,
      ...omitted,
    ];
  const repeat = members[0]?.responses?.repeat;
  const isError = repeat !== undefined && (repeat.kind !== "responded" || meantStatus(repeat) >= 500);
  return isError
    ? [`the repeat of a successful ${name} gets ${describe(repeat)}, so its client may retry for ever`]
    : [];
}

/** Learns a race member's winning response. Two samples show which parts of it are ids. */
async function learnWins(runner: ObjectRunner, member: Member): Promise<void> {
  const outcomes: Outcome[] = [];
  for (const replica of [0, 1])
    await runner.playOwn(trialOf("clean", []), async (trial) =>
      outcomes.push(...(await trial.send([member], () => replica))),
    );
  member.responses?.learnWins(outcomes);
}

/** Sends first requests that fill caches and create shared rows. They also show how the signing secret is encoded. */
async function warmUp(runner: ObjectRunner): Promise<Trial> {
  const { target, running } = runner.stage;
  const { kind, members } = runner.group;
  const [firsts, repeats]: [Outcome[], Outcome[]] = [[], []];
  const play = (replica: number) =>
    runner.playOwn(trialOf("clean", []), async (trial) => {
      const send = (member: Member) => trial.send([member], () => replica);
      for (const member of members) {
        const sign = target.file.operations[member.name]?.sign;
        const isAccepted = async (): Promise<boolean> => {
          const [outcome] = await send(member);
          return outcome?.kind === "responded" && outcome.status < 300;
        };
        if (sign !== undefined) await learnSecret(sign, isAccepted);
        if (member.command === undefined) firsts.push(...(await send(member)));
        else await checkCommand(runner.stage, member, () => send(member));
        if (kind === "once") repeats.push(...(await send(member)));
      }
    });
  // Take at least two samples for `once`, to see which parts of a response are ids.
  const samples = Math.max(running.urls.length, kind === "once" ? 2 : 1);
  for (let replica = 0; replica < samples; replica += 1) await play(replica);
  if (kind === "once") members[0]?.responses?.learn(firsts, repeats);
  if (kind === "race") for (const member of members) await learnWins(runner, member);
  const [first] = runner.trials;
  if (first === undefined) throw new Error("the service has no URL");
  return first;
}
