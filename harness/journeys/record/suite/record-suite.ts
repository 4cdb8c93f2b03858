/** Makes the recording of a journey with `suite`: from its saved harvest, or from a new one if that no longer fits. */

import { join } from "node:path";
import { Failure } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import { remembered } from "../../../core/remembered.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { EMBEDDED } from "../../../service/backend.ts";
import { Environment } from "../../../service/environment.ts";
import { isErrorLine, mainErrorIn } from "../../../service/process/log-errors.ts";
import { logText } from "../../../service/process/log-excerpt.ts";
import type { JourneyContext } from "../../journey-context.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { PAUSES_MS, type Pauses, type RecordedTest, TestFailure } from "../record-test.ts";
import { seenQueues } from "../seen-jobs.ts";
import { withSuiteDatabase } from "./database/server-choice.ts";
import { schemaDigestOf } from "./database/test-rows.ts";
import type { Harvest } from "./harvest.ts";
import { type Replayed, replay } from "./replay/replay.ts";
import { runSuite } from "./run-suite.ts";
import { NONE_FITS, SavedHarvest } from "./saved-harvest.ts";
import { SuiteFailure } from "./suite-failure.ts";

const REASONS_MAX = 5;
const ERROR_CHARACTERS_MAX = 300;

/** The environments of a run share one run of the suite. */
const newHarvests = new WeakMap<JourneyFile, Promise<Harvest>>();
const savedFiles = new WeakMap<JourneyFile, SavedHarvest>();

export async function recordSuite(
  service: JourneyContext,
  target: RestorableTarget,
  name: string,
  pauses: Pauses,
  start: Checkpoint,
): Promise<RecordedTest> {
  const journey = service.target.file.journeys?.[name] as JourneyFile;
  const file = remembered(savedFiles, journey, () => new SavedHarvest(service.target, name));
  const play = (one: Harvest) => replay(one, service, target, start, PAUSES_MS[pauses]);
  const harvestAgain = (reason: string) => remembered(newHarvests, journey, () => newHarvest(service, name, reason));
  const url = service.running.databases["postgres"];
  const saved = newHarvests.has(journey) ? NONE_FITS : await file.read();
  const fits = typeof saved !== "string" && saved.schema === (await schemaDigestOf(url));
  let harvest = fits
    ? saved
    : await harvestAgain(typeof saved === "string" ? saved : `${NONE_FITS}: the schema changed`);
  if (harvest === saved)
    service.trialWatch?.tell(
      `using the saved requests of the suite ${name}, because no file of the project has changed`,
    );
  let played = await play(harvest);
  // A session may have expired, or the service may now expect other requests.
  if (harvest.accepted?.some((route) => !routesIn(played).includes(route))) {
    harvest = await harvestAgain(NONE_FITS);
    played = await play(harvest);
  }
  const { exchanges, gaps } = played;
  const last = exchanges.findLast(({ before, settled }) => target.state.changes(before, settled).length > 0);
  if (last === undefined) {
    const lines = [...grouped(gaps, ({ route }) => route)]
      .slice(0, REASONS_MAX)
      .map(([route, [{ reason }]]) => `\n  ${route}: ${reason}`);
    const found = "the real service accepted no writing request of the suite";
    const fix =
      "Give it the settings of the tests in start.env (with init: --env NAME=VALUE), or record a test that sends requests to $IDEMPROOF_URL";
    throw new TestFailure(
      "not-ready",
      `journeys.${name}: ${found}. ${fix}${lines.join("")}${await serviceErrorOf(service)}`,
    );
  }
  if (harvest.accepted === undefined) await file.write({ ...harvest, accepted: routesIn(played) });
  for (const queue of seenQueues(exchanges)) target.noise.varying[queue] = "write";
  return { exchanges, end: last.settled, hasUpgrades: false, suite: { gaps, notes: harvest.notes } };
}

/** A line for an error message, or "". A 500 seldom names its cause, but the log of the service does. */
async function serviceErrorOf({ running, secrets }: JourneyContext): Promise<string> {
  const lines = (await logText(join(running.folder?.logs ?? "", "replica-0.log"))).split("\n");
  const error = mainErrorIn(lines.filter(isErrorLine).join("\n"));
  return error === undefined
    ? ""
    : `\n  the service logged: ${redacted(error, secrets).slice(0, ERROR_CHARACTERS_MAX)}`;
}

function routesIn({ exchanges }: Replayed): readonly string[] {
  return exchanges.flatMap(({ inSuite }) => inSuite?.route ?? []);
}

async function newHarvest(
  { target: whole, running, secrets, signal, trialWatch }: JourneyContext,
  name: string,
  reason: string,
): Promise<Harvest> {
  const { start } = whole.file;
  if (start === undefined || running.folder === undefined)
    throw new TestFailure("usage", "a suite needs `start.command`");
  const tell = (progress: string): void => trialWatch?.tell(progress);
  const target = { ...whole, file: { ...whole.file, start: { ...start, replicas: 1 } } };
  const logs = join(running.folder.logs, `suite-${encodeURIComponent(name)}`);
  tell(`running the suite ${name}, because ${reason}`);
  return withSuiteDatabase(running.databaseBackend ?? EMBEDDED, async (database) => {
    const options = {
      ...database.options,
      stage: "calm",
      usesLinks: false,
      logs,
      secrets,
      signal,
      onStep() {},
    } as const;
    await using environment = await Environment.open(target, options);
    return await runSuite(name, { target, running: environment.target, database, signal, tell });
  }).catch((error: unknown) => {
    if (!(error instanceof SuiteFailure)) throw error;
    // A report gives the reason for its verdict on one line.
    throw new Failure(error.code, error.message.replace(/:\n\s*/g, ": ").replace(/\n\s*/g, "; "), { cause: error });
  });
}
