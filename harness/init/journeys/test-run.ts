/**
 * Runs a journey's test once through a recording proxy. The test gets the same folder, variables, and sandbox as the
 * service.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { escaped } from "../../core/escaped.ts";
import { Failure } from "../../core/fail.ts";
import { lineOf } from "../../http/actions/request/routes.ts";
import { shownResponse } from "../../http/shown-response.ts";
import { tellingCount } from "../../journeys/record/request-count.ts";
import type { Recorded } from "../../journeys/recordings/recorded.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { ResponseAdvice } from "../../service/mocks/poor-responses.ts";
import { exitInWords } from "../../service/process/exit-in-words.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { blamedVariables } from "../../service/start/blamed-variables.ts";
import { endOfLog } from "../../service/start/likely-fix.ts";
import { failedProcessText } from "../../service/work/failed-process.ts";
import { watchErrors } from "./logged-errors.ts";
import { openRecorder } from "./test-proxy.ts";

const SILENCE_MS = 60_000;
/** The total timeout, for a test that never stops sending requests. */
const WHOLE_MS = 10 * 60_000;
/** A shorter timeout for a pending response, used if the service logs that an environment variable is missing. */
const BLAMED_MS = 10_000;
const LOOK_MS = 50;
const OUTPUT_CHARACTERS = 3_000;
const WHERE_TO_SEND =
  "let it send them to $IDEMPROOF_URL. If it reads another variable, add --record-variable BASE_URL. If it has a fixed port, add --record-port 3000";

interface Options {
  readonly openProxy?: typeof openRecorder;
  /** The health check of the service, such as `GET /health`. */
  readonly ready?: string | undefined;
  /** Receives the number of requests so far, as progress text. */
  readonly tell?: (count: string) => void;
}

export class FailedTest extends Failure {
  readonly requests: readonly Recorded[];
  readonly problem: string;
  readonly output: string;
  readonly logged: readonly string[];
  /** The message says what to write into the response of a mock. */
  readonly hasAdvice: boolean;

  constructor(
    problem: string,
    output: string,
    requests: readonly Recorded[],
    logged: readonly string[] = [],
    advice?: ResponseAdvice,
  ) {
    const refused = requests.findLast(({ reply }) => (reply?.status ?? 0) >= 400);
    const { status = 0, body = "" } = refused?.reply ?? {};
    const shown = shownResponse(status, withoutEnvironment(body));
    const before = refused && `Before that, ${lineOf(refused.request)} got ${status}`;
    const lines = [
      [problem, before, advice?.sentence].filter(Boolean).join(". "),
      ...(refused ? [`that response: ${shown}`] : []),
      ...(logged.length > 0 ? ["the service logged:", ...logged.map((one) => `  ${escaped(one)}`)] : []),
      ...(output === ""
        ? ["the test wrote nothing"]
        : [
            logged.length > 0 ? "the output of the test:" : "its output:",
            ...output.split("\n").map((one) => `  ${one}`),
          ]),
      ...(advice?.lines ?? []),
    ];
    super("not-ready", lines.join("\n  "), {
      refusal: refused && { status, shown },
      log: [...logged, output].join("\n"),
    });
    this.output = output;
    this.logged = logged;
    this.requests = requests;
    this.problem = problem;
    this.hasAdvice = advice !== undefined;
  }
}

/** Throws a `FailedTest` if the test fails, hangs, or sends nothing. */
export async function runTest(
  name: string,
  { command, urlVariable, port = 0, timeoutMs = SILENCE_MS }: JourneyFile,
  running: RunningTarget,
  signal: AbortSignal,
  { openProxy = openRecorder, tell, ready }: Options = {},
): Promise<readonly Recorded[]> {
  const {
    urls: [url],
    commands,
  } = running;
  if (url === undefined || commands === undefined) throw new Error("a journey needs a service that was started");
  await using proxy = await openProxy(url, port, ready);
  const variables = { IDEMPROOF_URL: proxy.url, ...(urlVariable && { [urlVariable]: proxy.url }) };
  const errors = watchErrors(running);
  const isStuck = async () =>
    proxy.silentMs >= timeoutMs ||
    (proxy.pending !== undefined &&
      proxy.silentMs >= BLAMED_MS &&
      (await errors()).flatMap(blamedVariables).length > 0);
  const { process, log } = await commands.startTest(command, new URL(proxy.url), variables);
  const began = performance.now();
  const untilMs = began + WHOLE_MS;
  {
    using _ = tellingCount(() => proxy.requests.length, tell);
    while (process.exit === null && !proxy.refusal && !(await isStuck()) && performance.now() < untilMs)
      await sleep(LOOK_MS, undefined, { signal });
  }
  const [{ exit }, { requests, refusal, pending, silentMs }] = [process, proxy];
  if (exit === null) await process.signal("SIGKILL").then(() => process.exited);
  if (refusal !== undefined) throw new Failure("usage", `the test of the journey ${name} ${refusal}`);
  if (exit?.code === 0 && requests.length > 0) return requests;
  const problem =
    exit !== null
      ? `ended with ${exitInWords(exit)}${requests.length > 0 ? ", expected 0" : ` and sent no requests: ${WHERE_TO_SEND}`}`
      : performance.now() >= untilMs
        ? `did not end in ${WHOLE_MS / 60_000} minutes: choose a shorter test`
        : pending !== undefined
          ? `hangs, because ${escaped(withoutEnvironment(pending))} got no response in ${Math.round(silentMs / 1000)} s`
          : `hangs. It sent no request for ${timeoutMs / 1000} s: let it end by itself, or raise journeys.${name}.timeoutMs`;
  const output = (await endOfLog(log)).trim().slice(-OUTPUT_CHARACTERS);
  // Skips the cause if a replica has exited, because the caller of this function reports that.
  const cause = running.ended() === null ? await failedProcessText(running, began) : "";
  throw new FailedTest(`${cause}the test of the journey ${name} ${problem}`, output, requests, await errors());
}
