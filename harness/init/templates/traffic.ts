/**
 * Derives the operations for `init` from real traffic: a HAR file, a Postman collection, an `.http` file, or
 * `--record`.
 */

import { firstLook } from "../../api/terminal/first-look.ts";
import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { isWrite, lineOf } from "../../http/actions/request/routes.ts";
import type { Candidate } from "../../http/samples/sample.ts";
import { oneLine } from "../../http/shown-response.ts";
import { TIMEOUT_MS, trafficTo } from "../../http/traffic.ts";
import { Secrets } from "../../journeys/recordings/linking/secrets.ts";
import { ownRequests } from "../../journeys/recordings/own-requests.ts";
import type { Headers } from "../../model/target/operation.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { CallerSessions } from "../../operations/run/sending/caller-sessions.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { GivenTraffic } from "../given-traffic.ts";
import { hasLimits } from "../guessing/seed.ts";
import { signUpsIn } from "../guessing/sign-up.ts";
import { journeysOf } from "../journeys/wanted-journeys.ts";
import { servedDocument } from "../openapi/download.ts";
import type { InitChoices, InitSource } from "../operations/choices.ts";
import { withStart } from "../operations/trial.ts";
import { withAnsweredCalls } from "../operations/unanswered.ts";
import type { InitOptions } from "../options.ts";
import { bareTarget, journeyTarget } from "../proposal/draft.ts";
import { leftOutNote, NoneAccepted } from "../proposal/left-out.ts";
import type { Given } from "../proposal/proposal.ts";
import { record, recordTests } from "../record.ts";
import { servedRequests } from "../recorded-host.ts";
import { rateLimitOf } from "../recovery/rate-limit.ts";
import type { DatabaseCheck } from "../start/database-check.ts";
import { singleStart } from "../start/single-start.ts";
import { type Learned, learnTraffic } from "./learn.ts";

/** The most left-out requests to list in the terminal. */
const NAMED_MAX = 5;

interface Session {
  readonly options: InitOptions;
  readonly choices: InitChoices;
  readonly files: ProjectFiles;
  readonly check: DatabaseCheck;
  /** The operations from the user's partial target file. They come before the recorded operations. */
  readonly own: readonly Candidate[];
}

/** Starts the service separately for the replay, which needs a fresh database. */
export async function trafficSource(given: Given, traffic: GivenTraffic, session: Session): Promise<InitSource> {
  const { options, choices, files } = session;
  const { alone, environment } = singleStart({ ...given, caller: { headers: choices.headers } }, session);
  const journeys = (options.operations && !options.record) || options.recordCommand ? journeysOf(given, options) : {};
  const tests = Object.keys(journeys).length > 0 ? journeyTarget({ ...alone, journeys }).file.journeys : undefined;
  if (options.record || tests)
    traffic.live ??= await firstLook(bareTarget(alone), environment, (running, signal, progress) => {
      progress.end();
      return tests ? recordTests(tests, running, signal) : record(running.urls[0] as URL, options, signal);
    });
  const { saved, live = [] } = traffic;
  const all = [...saved.requests, ...live];
  const isKnown = (path: string) => isInCode(path, files);
  const likely = ownRequests(all, isKnown, options.recordedHost);
  if (!likely.requests.some(({ request }) => isWrite(request)))
    throw new Failure(
      "usage",
      "found only requests that read, expected one that writes, such as POST /orders: record one",
    );
  const target = bareTarget(traffic.live ? withStart(alone, { install: undefined, built: undefined }) : alone);
  const learned = await firstLook(target, environment, async ({ urls, dependencies }, signal, progress) => {
    const sent = trafficTo(urls, signal, rateLimitOf(files));
    const own = options.recordedHost === undefined ? await servedRequests(sent, all, isKnown) : likely;
    progress.end();
    if (own.others > 0)
      process.stderr.write(
        `${oneLine(`took the requests to ${own.host}, and left out ${counted(own.others, "request")} to other hosts`)}. --recorded-host names another\n`,
      );
    progress.step("replaying the recorded requests");
    const recording = { ...saved, requests: own.requests };
    const learning = learnTraffic(sent, recording, new Secrets({ ...saved, requests: all }), {
      headers: await callerHeadersOf(target, urls[0], signal),
      key: choices.key,
      requests: choices.requests,
      maySeed: valueIn(given.own, ["start", "seed"]) === undefined,
      hasLimits: hasLimits(files),
      routes: routesIn(files).flatMap(({ path, otherPaths }) => [path, ...otherPaths]),
      signUps: async () => signUpsIn(files, (await servedDocument(urls[0] as URL, [], {}, signal))?.root),
    });
    const isWhole = ({ candidates }: Learned) => candidates.length > 0 && candidates.every((one) => one.hasWorked);
    return withAnsweredCalls(given, dependencies?.log.calls ?? [], learning, isWhole);
  });
  const added = learned.candidates.filter((one) => !session.own.some(({ samples }) => lineOf(samples[0]) === one.line));
  return sourceOf({ ...learned, candidates: [...session.own, ...added] }, choices);
}

/** Searches only for the last word of the path, because code often builds routes from parts. */
export function isInCode(path: string, files: ProjectFiles): boolean {
  const word = path.split("/").findLast((one) => /^[a-z][a-z_-]{2,}$/i.test(one));
  return word !== undefined && files.find(new RegExp(`["'\`](/?[\\w:{}<>/-]*/)?${word}/?["'\`]`)) !== undefined;
}

/** The headers from `--header`, and those of the partial file's first caller after its login. */
async function callerHeadersOf(target: Target, url: URL | undefined, signal: AbortSignal): Promise<Headers> {
  const sessions = new CallerSessions({
    target,
    url,
    secrets: secretsOf(target.file),
    timeoutMs: TIMEOUT_MS.most,
    signal,
  });
  await sessions.open();
  const headers = Object.entries(sessions.headersOf(Object.keys(target.file.callers)[0] ?? ""));
  return Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value]));
}

function sourceOf(
  { candidates, caller, second, unfinished, needless, variables }: Learned,
  choices: InitChoices,
): InitSource {
  const written = { ...caller?.written, headers: { ...mapIn(caller?.written, ["headers"]), ...choices.headers } };
  const [first] = unfinished;
  const none =
    first !== undefined
      ? oneLine(`no recorded request worked. ${first.line}: ${first.reason}`)
      : choices.requests.length > 0
        ? "--request: found no such request in the traffic, expected one that was recorded and takes a key"
        : "found no recorded request that could need a key, expected a POST or a PATCH beside the login: record one";
  return {
    candidates,
    caller: written,
    origin: null,
    ...(caller?.seed && {
      users: {
        seed: [caller.seed.command, second?.seed].filter(Boolean).join(" &&\n"),
        callers: { caller: {}, ...(second && { second: second.written }) },
      },
    }),
    leftOut: unfinished.map(({ name, line, samples: [sample], reason }) => ({
      line,
      why: reason,
      draft: { name, sample },
    })),
    notes: [
      ...unfinished
        .slice(candidates.length === 0 ? 1 : 0, NAMED_MAX)
        .map(({ line, reason }) => leftOutNote({ line, why: reason })),
      ...(unfinished.length > NAMED_MAX
        ? [`left out ${unfinished.length - NAMED_MAX} more: the file has them as comments`]
        : []),
      ...(candidates.length === 0 ? ["the draft does not name the traffic, so give that to init again too"] : []),
      ...variables.map(({ name, place }) => `the file holds no credentials: set ${name} to ${place} before a run`),
      ...(needless.length === 0
        ? []
        : [`these need no key, because they are idempotent or only read: ${needless.join(", ")}`]),
    ],
    ...(candidates.length === 0 && {
      problem: none,
      cause: first && new NoneAccepted(none, [], { refusal: first.refusal }),
    }),
  };
}
