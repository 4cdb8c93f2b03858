/** Finds out whether `--record-command` names a suite of in-process tests, and saves its requests. */

import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import { withSuiteDatabase } from "../../journeys/record/suite/database/server-choice.ts";
import { runSuite } from "../../journeys/record/suite/run-suite.ts";
import { SavedHarvest } from "../../journeys/record/suite/saved-harvest.ts";
import { NoRequests, SuiteFailure } from "../../journeys/record/suite/suite-failure.ts";
import { testFilesIn, usesInProcessClient } from "../../journeys/record/suite/test-files.ts";
import { EMBEDDED } from "../../service/backend.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { onPostgres } from "../project/stacks/django-settings.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { withStart } from "../proposal/proposal.ts";
import { isDraft } from "../proposal/target-text.ts";
import { causesOf } from "../recovery/lead.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import { startBesideSuite } from "./start-beside-suite.ts";
import type { Look, Proof } from "./test-for-run.ts";
import { FailedTest } from "./test-run.ts";

/** The functions needed to try a command as a test or as a suite. Both ways result in a working target file. */
interface Provers {
  /** Runs the command as a test that sends its requests to the running service. */
  asTest(given: Given, name: string, session: Session): Promise<Proof>;
  /** Returns a function that inspects the started service, to find its health route and its database. */
  lookAt(given: Given, session: Session): Look;
}

type Kind = "command" | "suite";

const TEST_RUNNER = /\b(pytest|unittest|jest|vitest|mocha|tap|ava|tox)\b|[ -]test\b(?![/.])/;
/** Matches the output of a test that expects a running service and cannot reach it. */
const LACKS_SERVICE =
  /IDEMPROOF_URL|BASE_URL|API_URL|Invalid URL|parse URL|fetch failed|MissingSchema|\bConnect(ion)?Error\b|ECONNREFUSED(?!.*:(5432|3306|6379))/;

/**
 * Runs the journey's command as a test against the running service or as an in-process suite, whichever is more likely.
 * Tries the other way only if the error suggests it.
 */
export async function provedEitherWay(given: Given, name: string, session: Session, provers: Provers): Promise<Proof> {
  const [first, second] = kindsOf(given, name, session);
  const prove = (kind: Kind) =>
    (kind === "suite" ? asSuite : provers.asTest)(withKind(given, name, kind), name, session, provers);
  try {
    return await prove(first);
  } catch (error) {
    if (second === undefined || !suggestsOtherKind(error)) throw error;
    const isOfSuite = (one: unknown) => isSuiteFailure(one) === TEST_RUNNER.test(commandOf(given, name));
    return prove(second).catch((next: unknown) =>
      Promise.reject(suggestsOtherKind(next) && isOfSuite(error) ? error : next),
    );
  }
}

/** Sets the journey's kind in the draft after a failure. It is the kind whose error the user sees. */
export function withLikelyKind(given: Given, name: string, session: Session, failure: Failure): Given {
  const isOfTest = causesOf(failure).some((one) => one instanceof FailedTest);
  return withKind(
    given,
    name,
    isSuiteFailure(failure) ? "suite" : isOfTest ? "command" : kindsOf(given, name, session)[0],
  );
}

/**
 * The kinds to try, in order. A kind in a draft is only a guess of an earlier `init`. In any other file it is the
 * user's choice.
 */
function kindsOf(given: Given, name: string, { files, output }: Session): readonly [Kind, Kind?] {
  const { suite, file, port, urlVariable } = mapIn(given.journeys, [name]);
  const start = mapIn(given.place, ["start"]);
  const isChosen = valueIn(given.own, ["journeys", name]) !== undefined && !isDraft(output.ownText ?? "");
  if (suite !== undefined) return isChosen ? ["suite"] : ["suite", "command"];
  if (isChosen || (file ?? port ?? urlVariable ?? start["compose"]) !== undefined || start["sandbox"] === undefined)
    return ["command"];
  const [command, tests] = [commandOf(given, name), testFilesIn(files.directory)];
  if (!usesInProcessClient(tests)) return ["command"];
  const namesUrl = [command, ...tests.map(({ text }) => text)].some((text) => text.includes("IDEMPROOF_URL"));
  return TEST_RUNNER.test(command) && !namesUrl ? ["suite", "command"] : ["command", "suite"];
}

function commandOf({ journeys }: Given, name: string): string {
  return String(valueIn(journeys, [name, "suite"]) ?? valueIn(journeys, [name, "command"]));
}

function withKind(given: Given, name: string, kind: Kind): Given {
  const { command, suite, ...others } = mapIn(given.journeys, [name]);
  if ((suite ?? command) === undefined) return given;
  return { ...given, journeys: { ...given.journeys, [name]: { [kind]: suite ?? command, ...others } } };
}

function isSuiteFailure(error: unknown): boolean {
  return causesOf(error).some((one) => one instanceof SuiteFailure);
}

function suggestsOtherKind(error: unknown): boolean {
  return causesOf(error).some((one) =>
    one instanceof NoRequests
      ? !one.log || LACKS_SERVICE.test(one.log)
      : one instanceof FailedTest && one.requests.length === 0,
  );
}

/**
 * Tries the suite on PostgreSQL first, because a test's rows can be read only there. By default, `init` gives SQLite to
 * a Django project that lists no other driver.
 */
async function asSuite(given: Given, name: string, session: Session, provers: Provers): Promise<Proof> {
  const files = mapIn(given.place, ["start", "files"]);
  const moved = Object.entries(files).map(([path, text]) => [path, onPostgres(String(text))] as const);
  const harvest = (one: Given) => harvested(one, name, session, provers);
  if (moved.every(([path, text]) => text === files[path])) return harvest(given);
  return harvest(withStart(given, { files: Object.fromEntries(moved) })).catch((error: unknown) => {
    if (!(error instanceof Failure && /psycopg/.test(`${error.log} ${error.message}`))) throw error;
    return harvest(given);
  });
}

function harvested(given: Given, name: string, session: Session, { lookAt }: Provers): Promise<Proof> {
  const { alone, environment } = singleStart(given, session);
  const [target, look] = [journeyTarget(alone), lookAt(given, session)];
  return withSuiteDatabase(environment.database ?? EMBEDDED, (database) =>
    firstLook(target, { ...environment, ...database.options }, async (running, signal, progress) => {
      // Inspects the service first, because the suite stops it, and may add a database file of its own.
      const proof = await look(running, signal, async () => []);
      if (session.handOver) progress.end();
      const { step: tell } = session.handOver?.progress ?? progress;
      tell(`running the suite ${name}`);
      const harvest = await startBesideSuite(proof.given, proof.on, session, () =>
        runSuite(name, { target, running, database, signal, tell }),
      );
      await new SavedHarvest(journeyTarget(proof.given), name).write(harvest);
      return { ...proof, requests: harvest.requests, notes: [...proof.notes, ...harvest.notes] };
    }),
  );
}
