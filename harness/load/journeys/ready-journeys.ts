/**
 * Starts a target, and prepares its journeys for many users. The service reaches its stores without the store proxy.
 */
import { devNull } from "node:os";
import { Failure } from "../../core/fail.ts";
import { Journal } from "../../history/journal.ts";
import { RestorableTarget } from "../../journeys/play/service/restorable-target.ts";
import { observeIdle } from "../../journeys/record/idle-service.ts";
import type { Progress } from "../../model/run/progress.ts";
import { newRunId } from "../../model/run/run-id.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { openStage, type Stage } from "../../operations/run/stage.ts";
import { rulesOf } from "../../service/stores/changes/table-rules.ts";
import { calmEnvironment, type StartOptions, untilStarted } from "../calm-environment.ts";
import { PLAIN_TIMEOUT_MS } from "../ready-target.ts";
import { Sender } from "../sender/sender.ts";
import { directTransport, numbered, type Transport } from "../traffic/transport.ts";
import { isRead, type Journey, lacksSecret } from "./journey.ts";
import { type RecordedJourney, recordTwice } from "./record-twice.ts";
import { StepBaselines, type Stop } from "./step-baselines.ts";
import { SumReader, withoutMocks } from "./sum-reader.ts";
import { SumRoles } from "./sum-roles.ts";
import { summedColumns } from "./summed-columns.ts";

interface Options extends StartOptions {
  readonly usesLinks: boolean;
  /** Called with the journeys right after recording. It may throw, or remove steps from them. */
  readonly onRecorded: (journeys: readonly Journey[]) => void;
}

export interface ReadyJourneys extends AsyncDisposable {
  readonly stage: Stage;
  readonly journeys: readonly Journey[];
  readonly reader: SumReader;
  readonly plays: StepBaselines;
  /** Has a long timeout, and bypasses Toxiproxy. */
  readonly transport: Transport;
  /** The changes that the recorded requests made in the stores. */
  readonly changes: readonly StateChange[];
  readonly keyRecords: readonly string[];
  readonly roles: SumRoles;
  /** Reasons that each make the result inconclusive. */
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
}

export async function readyJourneys(target: Target, options: Options): Promise<ReadyJourneys> {
  const { progress, usesLinks } = options;
  const { signal, markStarted } = untilStarted(options.signal);
  const { environment, secrets } = await calmEnvironment(target, { ...options, signal }, { usesLinks });
  const [journal, sender] = [new Journal(devNull), new Sender(PLAIN_TIMEOUT_MS)];
  const opened: AsyncDisposable[] = [environment, journal];
  const end = async (): Promise<void> => {
    sender[Symbol.dispose]();
    for (const one of opened) await one[Symbol.asyncDispose]();
  };
  try {
    const running = (await environment.target.lateLinks?.open()) ?? environment.target;
    const stage = openStage({
      secrets,
      signal,
      name: "calm",
      runId: newRunId(),
      target,
      running,
      journal,
      now,
      timeoutMs: PLAIN_TIMEOUT_MS,
    });
    const { recorded, unread } = await recordAll(stage, progress);
    options.onRecorded(recorded.map(({ journey }) => journey));
    const reader = await SumReader.open(stage, summedColumns(recorded.map(({ journey }) => journey)));
    opened.unshift(reader);
    const transport = directTransport(sender, numbered(running.urls));
    const learned = await learn(stage, recorded, { reader, transport }, progress);
    markStarted();
    return { ...learned, gaps: [...learned.gaps, ...unread], stage, reader, transport, [Symbol.asyncDispose]: end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** The clock in microseconds. All targets of one bench share it. */
export function now(): number {
  return Math.round(performance.now() * 1000);
}

async function recordAll(stage: Stage, progress: Progress) {
  await using target = await RestorableTarget.open(withoutMocks(stage));
  await observeIdle(target);
  const recorded: RecordedJourney[] = [];
  for (const one of Object.entries(stage.target.file.journeys ?? {})) {
    progress.step(`recording ${one[0]} twice`);
    if (recorded.length > 0) await target.state.restore(target.origin.first, { restarts: true });
    recorded.push(await recordTwice(stage, target, one));
  }
  return {
    recorded,
    unread: target.stores.unrestored.map((one) => `a load counts only what it can restore, and ${one}`),
  };
}

async function learn(
  { target: { file }, secrets }: Stage,
  recorded: readonly RecordedJourney[],
  { reader, transport }: Pick<ReadyJourneys, "reader" | "transport">,
  progress: Progress,
) {
  const changes = recorded.flatMap((one) => one.changes);
  const journeys = recorded.map(({ journey }) => journey).filter(({ steps }) => steps.length > 0);
  const roles = new SumRoles(journeys, reader.sites, rulesOf(file));
  const plays = new StepBaselines(reader, transport, roles.counts);
  const [gaps, notes] = [new Set<string>(), new Set(recorded.flatMap((one) => one.notes))];
  const failure = (lines: readonly string[]) => new Failure("not-ready", redacted(lines.join("\n  "), secrets));
  for (const journey of journeys) {
    progress.step(`playing ${journey.name} with new users`);
    for (const stop of await plays.makeFresh(journey))
      (isRead(stop.step) || stop.step.answer === "untested" ? notes : gaps).add(leftOutText(journey, stop));
    if (journey.steps.every(isRead))
      throw failure([`journeys.${journey.name}: no request that writes works for a new user`, ...gaps]);
    await plays.learnRepeats(journey);
    progress.step(`measuring what one user of ${journey.name} adds`);
    const stop = await plays.measure(journey);
    if (stop) throw failure([`journeys.${journey.name}: ${ranOutText(stop)}`, ...gaps]);
  }
  // Filters again, because a table is recognised as a key record only once the calls beside it are known.
  for (const site of plays.uneven) if (!roles.counts(site)) plays.uneven.delete(site);
  const keyRecords = recorded.flatMap((one) => one.keyRecords);
  return { journeys, plays, changes, keyRecords, roles, gaps: [...gaps], notes: [...notes] };
}

export function ranOutText({ step, why }: Stop): string {
  return `${step.route} worked for the first users, and then ${why}. Seed data has run out, or a limit was reached: add more in start.seed, or raise the limit in load.env`;
}

function leftOutText({ name }: Journey, { step, why, isIdle, lacksValue }: Stop): string {
  const found = `${step.route} was ${isIdle ? "not judged" : "left out"}: for a new user it ${why}`;
  if (isRead(step) || step.answer === "untested") return found;
  const fix = lacksSecret(step)
    ? "The secret of its signature is unknown: add `load: { env: { WEBHOOK_SECRET: <the secret> } }`"
    : "If seed data has run out, add more in start.seed. If users share an object, let the test create its own";
  return `${found}. ${lacksValue ? "" : `${fix}. `}To go without it: \`journeys.${name}.routes.${step.route}: untested\``;
}
