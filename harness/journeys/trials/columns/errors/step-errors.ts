/** Fails the statements and calls of a request, one in each trial. */

import { grouped } from "../../../../core/grouped.ts";
import { type CandidateRule, implied } from "../../../../model/run/candidates.ts";
import type { HandlerPoint } from "../../../../model/run/trial-plan.ts";
import { baseNameOf, isFile, isInRedis, isPattern } from "../../../../model/run/writes.ts";
import { settled, toPlay } from "../../../plans/planned-trial.ts";
import type { Handler, ObservedStep } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import type { Extent, JourneyRoute, Part } from "../../journey-route.ts";
import { firstLoggedPlay, LogFailed } from "../retry/logged-play.ts";
import { RELEASE_MS } from "../retry/traceless-jobs.ts";
import { handlerOf, listed, withoutTriedJobs } from "../try-plans.ts";
import {
  earlySuccessTrials,
  errorsAfterCommits,
  errorTrials,
  lostCommitTrials,
  lostResponseTrial,
} from "./candidates.ts";

/**
 * A run begins with a first round that plays a few trials of each route.
 * If a request has at most this many plain error trials, that round plays all of them, in statement order.
 */
const FEW_ERRORS = 8;

const AS_REPEAT = implied("lost-response-as-repeat", "without Toxiproxy, the plain repeat stands for a lost response");
const WITH_STATEMENT = implied("fails-with-statement", "a trigger, a cascade, or a function fails with its statement");

export async function tryErrors(route: JourneyRoute, extent: Extent): Promise<void> {
  const { run } = route;
  const handler = await handlerOf(run, run.name);
  const mayBeEarly = run.facts.repeat?.effect !== "runs-again" && !run.facts.isScheduled;
  const plain = withoutTriedJobs(errorTrials(handler), extent);
  const early = withoutTriedJobs(mayBeEarly ? earlySuccessTrials(handler) : [], extent);
  // Trials that lose the reply to a commit run last. If a plain error finds the same defect, it is easier to explain.
  const plans = [...plain, ...early, ...withoutTriedJobs(lostCommitTrials(handler), extent)];
  // The trials in `early` combine an error with a duplicate request. The first round over all routes skips them, so
  // that races without an error run before them. If such a race fails, it explains the defect more simply.
  const inOrder = toPlay(toPlay(early).length > 0 ? plain : plans);
  const playsLikeliest = extent.isFirstPass || toPlay(plain).length > FEW_ERRORS;
  const first = playsLikeliest ? errorsAfterCommits(toPlay(plans), handler) : inOrder;
  const unobserved: Part = {
    id: "the writes that no step names",
    play: () => tryUnobservedWrites(route, handler).then(() => noteUntriedWrites(route, handler)),
    help: async () => false,
  };
  const parts = [...new Set([...first, ...(extent.opening ? [] : listed(run, plans))])].map(
    (plan): Part => ({
      id: JSON.stringify(plan),
      play: () => run.try(plan),
      help: (helper) => helper.run.tryUnlessWrong(plan),
    }),
  );
  await extent.share([unobserved, ...parts]);
}

export async function tryLostResponse({ run, service }: JourneyRoute): Promise<void> {
  const { clientLinks } = service.running;
  await run.try(settled(lostResponseTrial(run.name), clientLinks.length === 0 && AS_REPEAT));
}

/** Injects errors into SQLite writes. No proxy observes them, so each write is identified by its table and verb. */
async function tryUnobservedWrites(route: JourneyRoute, { member, points }: Handler): Promise<void> {
  const { run, baselines, service } = route;
  const once = await baselines.of([member]);
  const { changes } = once.trial.end;
  const has = (place: string, kind: string): boolean => changes.some((one) => one.place === place && one.kind === kind);
  const writes = changes.flatMap(({ place, kind }) => {
    if (kind === "call" || isPattern(place)) return [];
    // In a table without a primary key, an update looks like a delete plus an insert.
    const verbs = kind === "delete" && has(place, "insert") ? ([kind, "update"] as const) : [kind];
    return verbs.map((verb) => ({ place, verb }));
  });
  if (writes.length === 0 || points.some(({ at }) => at.kind === "commit")) return;
  if (service.running.controls.sqlite === undefined) {
    if (!points.some(({ at }) => at.kind === "write"))
      run.candidates.leaveOpen(
        { situation: "errors", id: "an error at a write" },
        "no write was held or failed, because Idemproof cannot listen to the database",
      );
    return;
  }
  run.candidates.leaveOpen(
    { situation: "errors", id: "an error at a read of SQLite" },
    "only writes got errors, because Idemproof cannot fail a read of SQLite",
  );
  const distinct = new Map<string, Pick<HandlerPoint, "place" | "verb" | "nth">>(
    writes.map((one) => [`${one.verb} ${one.place}`, one]),
  );
  for (const { place, verb } of await loggedWrites(route, once)) {
    // The number gives a further write to a table its own name in known failures.
    const nth = [...distinct.values()].filter((one) => one.place === place).length + 1;
    if (!distinct.has(`${verb} ${place}`)) distinct.set(`${verb} ${place}`, { place, verb, ...(nth > 1 && { nth }) });
  }
  const unobserved = [...distinct.values()].map(
    (one) => ({ at: { kind: "write", ...one }, tables: [], isDurable: false }) as const,
  );
  for (const [place, same] of grouped(unobserved, ({ at }) => at.place)) {
    const plans = errorTrials({ member, points: same });
    const isGuess = has(place, "delete") && has(place, "insert");
    const played = [];
    for (const plan of plans) played.push(await run.try(plan, { isGuess }));
    if (isGuess && plans[0] && !played.some(Boolean)) run.noteMissed(plans[0]);
  }
}

/** The final state hides some writes, such as the update that completes a new key, or the release of a lock. */
async function loggedWrites(route: JourneyRoute, once: Baseline) {
  const plays = await firstLoggedPlay(route, once).catch((error: unknown) => {
    // The repeats have already given this column a dash for that.
    if (error instanceof LogFailed) return [];
    throw error;
  });
  return plays.flatMap(({ writes, respondedMs }) =>
    writes.flatMap(({ table: { name }, kind, atMs }) =>
      atMs > respondedMs + RELEASE_MS || isInRedis({ table: name }) || route.target.noise.isIgnored(name)
        ? []
        : { place: name, verb: kind },
    ),
  );
}

/**
 * Some writes appear in no statement, such as those of a trigger or to a file, so no error can be injected at them.
 * This records each one in the scorecard, either as covered by another trial or as untested.
 */
async function noteUntriedWrites({ run, baselines }: JourneyRoute, { member, points }: Handler): Promise<void> {
  const { changes } = (await baselines.of([member])).trial.end;
  const named = [...run.records, ...run.trials.flatMap(({ fault }) => fault?.place ?? [])];
  for (const place of new Set(changes.map((one) => one.place))) {
    const [name, fate] = [
      { situation: "errors", id: `an error at a write to ${place}` } as const,
      fateOfWrite(place, points),
    ];
    if (fate === "named" || named.includes(place) || named.includes(baseNameOf(place))) continue;
    if (fate) run.candidates.settle(name, fate);
    else run.candidates.leaveOpen(name, `no error could be injected at the write to ${place}`);
  }
}

/**
 * Tells whether an injected error can reach the writes to a table. Returns "named" if a statement names the table.
 * Returns `WITH_STATEMENT` if a trigger or a cascade writes it, because that write fails together with the statement
 * that caused it. Otherwise returns undefined.
 */
export function fateOfWrite(place: string, points: readonly ObservedStep[]): "named" | CandidateRule | undefined {
  if (isFile(place)) return undefined;
  const names = [place, baseNameOf(place), ANY_TABLE];
  const effects = points.filter(({ at }) => at.kind !== "read");
  if (effects.some(({ at, tables }) => [at.place, ...tables].some((one) => names.includes(one)))) return "named";
  return points.some(({ unnamed }) => unnamed?.some((one) => names.includes(one))) ? WITH_STATEMENT : undefined;
}
