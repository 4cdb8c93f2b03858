/** Finds out whether `--record-command` names a suite of in-process tests, and saves its requests. */
import { Failure } from "../../core/fail.ts";
import { readyPathsIn } from "../../detect/source/routes.ts";
import { trafficTo } from "../../detect/traffic.ts";
import { SuiteDatabase } from "../../journeys/record/suite/database/suite-database.ts";
import { NoRequests, runSuite } from "../../journeys/record/suite/run-suite.ts";
import { SavedHarvest } from "../../journeys/record/suite/saved-harvest.ts";
import { testFilesIn, usesInProcessClient } from "../../journeys/record/suite/test-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { firstLook } from "../../terminal/first-look.ts";
import { withStart } from "../operations/trial.ts";
import { onPostgres } from "../project/stacks/django-settings.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { readyRequest } from "../proposal/ready.ts";
import { causesOf } from "../recovery/lead.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import { FailedTest } from "./test-run.ts";

export interface Proof {
  readonly given: Given;
  readonly requests: number;
  readonly notes: readonly string[];
  /** The SQLite file of the service. */
  readonly on?: string;
}

type Prove = (given: Given, name: string, session: Session) => Promise<Proof>;

const TEST_RUNNER = /\b(pytest|unittest|jest|vitest|mocha|tap|ava|tox)\b|[ -]test\b(?![/.])/;

/** The files only say which way is tried first. `asTest`: as a test that sends its requests to the running service. */
export async function provedEitherWay(given: Given, name: string, session: Session, asTest: Prove): Promise<Proof> {
  const { command, suite, ...others } = mapIn(given.journeys, [name]);
  if (suite !== undefined) return asSuite(given, name, session);
  const start = mapIn(given.place, ["start"]);
  const isOpen = valueIn(given.own, ["journeys", name]) === undefined && Object.keys(others).length === 0;
  const mayBeSuite = isOpen && start["sandbox"] !== undefined && start["compose"] === undefined;
  const files = mayBeSuite ? testFilesIn(session.files.directory) : [];
  if (!usesInProcessClient(files)) return asTest(given, name, session);
  const trySuite = () =>
    asSuite({ ...given, journeys: { ...given.journeys, [name]: { suite: command } } }, name, session);
  const tryTest = () => asTest(given, name, session);
  const namesUrl = [String(command), ...files.map(({ text }) => text)].some((text) => text.includes("IDEMPROOF_URL"));
  const isRunner = TEST_RUNNER.test(String(command));
  const [first, second] = isRunner && !namesUrl ? [trySuite, tryTest] : [tryTest, trySuite];
  try {
    return await first();
  } catch (error) {
    if (!sentNothing(error)) throw error;
    const isOfSuite = (one: unknown) => one instanceof NoRequests === isRunner;
    return second().catch((next: unknown) => Promise.reject(sentNothing(next) && isOfSuite(error) ? error : next));
  }
}

function sentNothing(error: unknown): boolean {
  const isSilent = (one: unknown) =>
    one instanceof NoRequests || (one instanceof FailedTest && one.requests.length === 0);
  return error instanceof Failure && causesOf(error).some(isSilent);
}

/** `init` gives a Django project SQLite if it lists no other driver, and a suite needs PostgreSQL. */
async function asSuite(given: Given, name: string, session: Session): Promise<Proof> {
  const files = mapIn(given.place, ["start", "files"]);
  const moved = Object.entries(files).map(([path, text]) => [path, onPostgres(String(text))] as const);
  if (moved.every(([path, text]) => text === files[path])) return harvested(given, name, session);
  return harvested(withStart(given, { files: Object.fromEntries(moved) }), name, session).catch((error: unknown) => {
    if (!(error instanceof Failure && /No module named '?psycopg/.test(`${error.log} ${error.message}`))) throw error;
    const fix = "install psycopg (or psycopg2) beside its other packages";
    throw new NoRequests(
      "usage",
      `journeys.${name}: a suite needs PostgreSQL, and this project has only SQLite: ${fix}`,
    );
  });
}

async function harvested(given: Given, name: string, session: Session): Promise<Proof> {
  const { alone, environment } = singleStart(given, session);
  const target = journeyTarget(alone);
  using database = new SuiteDatabase();
  return await firstLook(target, { ...environment, ...database.options }, async (running, signal, progress) => {
    const found = environment.takesAnyResponse
      ? await readyRequest(trafficTo(running.urls, signal), "/", readyPathsIn(session.files))
      : {};
    progress.step(`running the suite ${name}`);
    const harvest = await runSuite(name, { target, running, database, signal, tell: progress.step });
    await new SavedHarvest(target, name).write(harvest);
    const proved = withStart({ ...given, isInstalled: true }, { ...found });
    return { given: proved, requests: harvest.requests, notes: harvest.notes };
  });
}
