/** A scheduled run processes every due item, so a trial must not leave an item for the next trial. */
import { isScheduledPair } from "../../../model/run/related.ts";
import { isOverlap, type TrialPlan } from "../../../model/run/trial-plan.ts";
import { trialOf } from "../../../model/run/trial-steps.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import type { Group } from "../group.ts";
import type { Bookings } from "./bookings.ts";

interface Runner {
  readonly group: Group;
  readonly bookings: Bookings;
  readonly trials: Trial[];
  newTrial(plan: TrialPlan): Trial;
  playOwn(plan: TrialPlan, work: (trial: Trial) => Promise<unknown>): Promise<void>;
  pause(pause: "afterMessageMs"): Promise<void>;
}

/** Detects an undeclared scheduled job: whether a request also changes an object that it does not name. */
export async function takesOtherObjects(runner: Runner): Promise<boolean> {
  const { group, bookings } = runner;
  const [member] = group.members;
  if (group.kind !== "same" || !group.hasSetup || !member || group.members.some(({ way }) => way !== "request"))
    return false;
  await runner.playOwn(trialOf("clean", []), async () => true);
  let isTaken = false;
  await runner.playOwn(trialOf("clean", []), async (trial) => {
    await bookings.newWork();
    await trial.send([member], () => 0);
    const work = await bookings.newWork();
    const placesOf = (owner?: Trial) =>
      new Set(work.flatMap((one) => (one.isNamed && one.trial === owner ? one.place : [])));
    const [own, other] = [placesOf(trial), placesOf(runner.trials[0])];
    isTaken = own.size > 0 && [...own].every((place) => other.has(place));
  });
  return isTaken;
}

/**
 * Ends a trial so that no item stays due. Two overlapping runs may leave an item behind, so one more run follows. Items
 * that got no run are processed outside all trials. In a pair, one member may make an item due for the other, so they
 * run in both orders.
 */
export async function takeDueItems(runner: Runner, trial: Trial): Promise<void> {
  const { bookings, group } = runner;
  const [member] = group.members;
  if (!bookings.takesAll || member === undefined) return;
  const isPair = isScheduledPair(group);
  const run = async (own: Trial): Promise<void> => {
    for (const next of isPair ? [...group.members, member] : [member]) {
      await own.sendAgain(next, 0);
      await runner.pause("afterMessageMs");
    }
  };
  const mayHaveLeft = isPair
    ? trial.messages.length > 0
    : trial.plan.steps.some(isOverlap) && (await shareDone(runner, trial)) !== 1;
  if (mayHaveLeft) await bookings.during(trial, () => run(trial));
  if (trial.messages.length === 0) {
    const sweep = runner.newTrial(trialOf("idle", []));
    sweep.values = trial.values;
    await bookings.outside(() => run(sweep));
  }
}

/**
 * Drops the trials after a fault that left a lock which blocks all later runs. The fault's own trial stays only if its
 * last run waited for the lock. Resolves to the reason why the remaining trials cannot give a pass.
 */
export async function dropIfLocked(runner: Runner, hasWaited: boolean): Promise<readonly string[]> {
  const { bookings, trials } = runner;
  const first = trials.findIndex(({ plan }) => plan.kind === "fault");
  if (!bookings.takesAll || first < 0 || (await shareDone(runner, trials.at(-1))) !== 0) return [];
  const shares = await Promise.all(trials.map((trial) => shareDone(runner, trial)));
  const lastAtWork = Math.max(
    first,
    shares.findLastIndex((share) => share > 0),
  );
  // The next fault may be the cause, if it left the lock before its run processed any item.
  const isNext = (shares[lastAtWork] ?? 0) >= 1 && trials[lastAtWork + 1]?.plan.kind === "fault";
  const locking = lastAtWork + Number(isNext);
  const words = trials[locking]?.plan.words;
  trials.splice(locking + Number(hasWaited));
  const advice = hasWaited
    ? "A lock seems to last for longer than `work.comesBackMs`"
    : "If a lock expires later, shorten it for the test, and give that as `work.comesBackMs`";
  return [`since ${words}, no run handles any item. ${advice}`];
}

/** Whether a repeated run changes finished items again. If so, each run takes longer than the previous one. */
export async function touchesOldItems(runner: Runner): Promise<boolean> {
  const repeat = runner.trials.find(({ plan }) => plan.kind === "repeat");
  return runner.bookings.takesAll && (await shareDone(runner, repeat)) > 1;
}

/**
 * The trial's changes and calls that name its object, as a share of those of a clean run. NaN if a clean run has none.
 */
async function shareDone({ bookings, trials }: Runner, trial: Trial | undefined): Promise<number> {
  const work = await bookings.activity();
  const countOf = (owner?: Trial): number => work.filter((one) => one.isNamed && one.trial === owner).length;
  const [setup = 0, clean = 0] = [0, 1].map((steps) =>
    countOf(trials.find(({ plan }) => plan.kind === "clean" && plan.steps.length === steps)),
  );
  return (countOf(trial) - setup) / (clean - setup);
}
