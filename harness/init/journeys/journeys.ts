/** Runs the test of each journey once. If all pass, writes the target file and then the route snapshots. */

import { saveSnapshots } from "../../api/reports/save-snapshots.ts";
import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import { trafficTo } from "../../http/traffic.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { readyPathsIn } from "../../service/source/routes.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { sendsCallKeys, withKeysAt } from "../proposal/call-keys.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { withStart } from "../proposal/proposal.ts";
import { readyRequest } from "../proposal/ready.ts";
import { isDraft, journeysText } from "../proposal/target-text.ts";
import { LimitedTest } from "../recovery/rate-limit.ts";
import { withAnsweredCalls } from "../recovery/unanswered.ts";
import type { Session } from "../session.ts";
import { lookedDatabase } from "../start/database.ts";
import { singleStart } from "../start/single-start.ts";
import { NOTHING_SEEN, type Summary } from "../summary.ts";
import { withGuessedCall } from "./guessed-call.ts";
import { jobProposals } from "./job-commands.ts";
import { runsOnlyAlone } from "./second-replica.ts";
import { initSnapshots, TEST_MS_MAX, withFixedIds, withSnapshotNames } from "./snapshots.ts";
import { provedEitherWay, withLikelyKind } from "./suites.ts";
import { type Look, type Proof, provedForRun } from "./test-for-run.ts";
import { runTest } from "./test-run.ts";
import { withSharedMock } from "./uncalled-mocks.ts";

/** `untested` lists the routes that are not part of any journey. After a failure, the draft describes `drafted`. */
export async function initJourneys(
  first: Given,
  known: readonly string[],
  session: Session,
  { untested = [], drafted = first }: { readonly untested?: readonly string[]; readonly drafted?: Given } = {},
): Promise<Summary> {
  const { output, handOver } = session;
  const journeys = Object.keys(first.journeys ?? {});
  const notes = [...known];
  let proof: Proof = { given: first, requests: 0, notes: [] };
  let [requests, tookMs] = [0, 0];
  // Start the service again for each journey, because each test expects a fresh database.
  for (const name of journeys) {
    proof = await provedEitherWay(proof.given, name, session, { asTest: proved, lookAt }).catch(
      async (error: unknown) => {
        if (!(error instanceof Failure)) throw error;
        throw await output.failure(error, withLikelyKind(drafted, name, session, error), known);
      },
    );
    requests += proof.requests;
    tookMs += proof.tookMs ?? 0;
    notes.push(...proof.notes);
  }
  if (tookMs <= TEST_MS_MAX && !handOver?.started && (await runsOnlyAlone(proof, session))) {
    proof = { ...proof, given: withStart(proof.given, { replicas: 1 }) };
    notes.push("the service runs with one replica, because a second one ended at its start");
  }
  const jobs = output.ownText && !isDraft(output.ownText) ? "" : jobProposals(session.files, proof.given);
  if (jobs) notes.push(`found commands that may be timed jobs. To test one, uncomment it at the end of ${output.path}`);
  const textOf = (given: Given) => journeysText(given, known, { on: proof.on, untested }, output.ownText) + jobs;
  const text = textOf(withSnapshotNames(proof.given));
  // The file names its snapshots only after they exist, because the run that creates them may be interrupted.
  await output.save(textOf(proof.given));
  if (handOver) {
    await saveSnapshots(journeyTarget(proof.given), [], "some");
    handOver.lacksSnapshots = true;
  }
  const { fixedIds = [], ...survey } = handOver
    ? { notes: [], fixedIds: handOver.started?.needsFixedIds ? journeys : [] }
    : await initSnapshots(text, proof.given, session.options, tookMs);
  await output.save(textOf(withFixedIds(withSnapshotNames(proof.given), fixedIds)));
  return { ...NOTHING_SEEN, file: output.path, journeys, requests, ...survey, notes: [...notes, ...survey.notes] };
}

function proved(given: Given, name: string, session: Session): Promise<Proof> {
  return provedForRun(given, session, lookAt(given, session), (one) => provedAlone(one, name, session));
}

async function provedAlone(given: Given, name: string, session: Session): Promise<Proof> {
  const { files } = session;
  const { alone, environment } = singleStart(given, session);
  const target = journeyTarget(alone);
  const journey = target.file.journeys?.[name];
  if (journey === undefined) throw new Error(`there is no journey ${name}`);

  const look = lookAt(given, session);
  return firstLook(target, environment, (running, signal, progress) => {
    progress.step(`running the journey ${name}`);
    const calls = running.dependencies?.log.calls ?? [];
    const tell = (count: string): void => progress.step(`running the journey ${name}: ${count}`);
    return look(running, signal, () =>
      runTest(name, journey, running, signal, { tell, ready: target.file.start?.ready }).catch((error: unknown) => {
        throw withGuessedCall(error, target.file, calls, files);
      }),
    );
  });
}

/**
 * Call this before the service starts. The returned function completes `given` with what the service does during its
 * test.
 */
export function lookAt(given: Given, session: Session): Look {
  const { files } = session;
  const sinceMs = Date.now();
  return async (running, signal, test) => {
    const unchecked = singleStart(given, session).environment.takesAnyResponse ? running.urls : [];
    const [found] = await Promise.all(
      unchecked.map((url) => readyRequest(trafficTo([url], signal), readyPathsIn(files))),
    );
    const calls = running.dependencies?.log.calls ?? [];
    const testFrom = performance.now();
    const requests = await withAnsweredCalls(given, calls, test(), () => true).catch((error: unknown) => {
      throw error instanceof Failure && error.refusal?.status === 429 ? new LimitedTest(error, found, files) : error;
    });
    // The requests of a suite and of further journeys come later, so their calls are not known yet.
    const isWhole = requests.length > 0 && Object.keys(given.journeys ?? {}).length === 1;
    const lean = isWhole ? withSharedMock(given, calls, session.options.dependency) : given;
    const hasGuessedKey = ({ dependency, key, undeclaredKey }: SeenCall): boolean =>
      Boolean(undeclaredKey ?? key) && valueIn(given.place, ["dependencies", dependency, "preset"]) === undefined;
    const hasWritten = (one: string): boolean =>
      calls.some(({ dependency, noun }) => dependency === one && noun !== null);
    // Also checks the source code for keys, because a background job may make its call after the test has ended.
    const hasKeys = (one: string): boolean =>
      calls.some((call) => call.dependency === one && hasGuessedKey(call)) ||
      (valueIn(lean.place, ["dependencies", one, "respond"]) !== undefined && !hasWritten(one) && sendsCallKeys(files));
    const keyed = withKeysAt(withStart({ ...lean, isInstalled: true }, { ...found }), hasKeys);
    return {
      ...keyed,
      requests: requests.length,
      tookMs: (running.folder?.startMs ?? 0) + performance.now() - testFrom,
      ...("start" in given.place && (await withDatabase(keyed.given, { running, sinceMs, signal }, session))),
    };
  };
}

/** Finds the service's SQLite file, and removes an assumed PostgreSQL database that the service did not use. */
async function withDatabase(
  given: Given,
  started: { readonly running: RunningTarget; readonly sinceMs: number; readonly signal: AbortSignal },
  { options }: Session,
): Promise<Pick<Proof, "given" | "on">> {
  const looked = await lookedDatabase(options, { given, ...started });
  if (looked === null) return { given };
  const isFile = looked.on.startsWith("sqlite");
  const { DATABASE_URL: _, ...env } = mapIn(given.place, ["start", "env"]);
  const isUnused = given.isPostgresAssumed && (isFile || !looked.hasTables);
  return { given: isUnused ? withStart(given, { env }) : given, ...(isFile && { on: looked.on }) };
}
