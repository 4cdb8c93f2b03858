/**
 * Sends the requests of a harvest to the real service, each on the rows of its test, and records them as those of any
 * test. The process of the tests serves no trial, because its mocks may hide a race.
 */
import { once } from "node:events";
import { request as httpRequest } from "node:http";
import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../../core/fail.ts";
import { routeLine, siteOf } from "../../../model/run/outbound.ts";
import type { RouteGap } from "../../../model/run/route-facts.ts";
import { excerpt, type Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Stage } from "../../../runner/stage.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import { type Checkpoint, changedRows } from "../../play/state/checkpoint.ts";
import { PathTokens } from "../path-tokens.ts";
import { type Exchanged, withCheckpoints } from "../record-test.ts";
import { Recorder } from "../recorder.ts";
import type { Work } from "../seen-jobs.ts";
import { withTestRows } from "./database/test-rows.ts";
import type { Harvest, SuiteRequest } from "./harvest.ts";
import { signedAgain } from "./signed-again.ts";
import { signingKeysOf } from "./signing-keys.ts";
import { listedCalls } from "./suite-gaps.ts";

/** The hosts that test clients make up. */
const TEST_HOST = /^(test\w*|localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/;
const FRAMING = /^(content-length|transfer-encoding|connection)$/i;
const REPLACED_MAX = 3;

export interface Replayed {
  readonly exchanges: readonly (Exchanged & Work)[];
  /** Those ways of which no request did what it did in its test. */
  readonly refused: readonly RouteGap[];
}

type Send = (request: SuiteRequest) => Promise<(Exchanged & Work) | string>;

/** `start`: the state of the stores after the start of the service. */
export async function replay(
  { ways }: Harvest,
  stage: Stage,
  target: RestorableTarget,
  start: Checkpoint,
  pauseMs: number,
): Promise<Replayed> {
  const sent: (Exchanged & Work)[] = [];
  const calls = stage.running.dependencies?.log.calls ?? [];
  const around = withCheckpoints(target, sent, pauseMs, new PathTokens(stage.secrets), calls);
  await using recorder = await Recorder.open(stage.running.urls[0] as URL, 0, around);
  const send: Send = async (request) => {
    const states = start.states.map((state) => withTestRows(state, request.rows, request.addedRows));
    try {
      await target.restore({ atMs: request.atMs, states });
    } catch (error) {
      await target.restore(start, { restarts: true });
      return `the rows of its test do not fit the schema of the service: ${messageOf(error)}`;
    }
    const earlierCalls = calls.length;
    await sendTo(recorder, request);
    const exchange = sent.pop();
    const refusedCalls = calls.slice(earlierCalls).filter(({ result }) => result === "undeclared");
    for (const call of refusedCalls) listedCalls.add(call);
    if (refusedCalls[0]) return `the mock refused ${siteOf(refusedCalls[0])}: add \`${routeLine(refusedCalls[0])}\``;
    if (exchange === undefined) return `it was not sent: ${recorder.limits.refusal ?? "it is no valid HTTP request"}`;
    return differenceOf(request, exchange) ?? { ...exchange, routeInSuite: request.route };
  };
  const sendSigned = withKeys(send, signingKeysOf(stage.target));
  const [exchanges, refused] = [[] as (Exchanged & Work)[], [] as RouteGap[]];
  for (const [index, [first, ...others]] of ways.entries()) {
    if (first === undefined) continue;
    stage.trialWatch?.tell(`sending the requests of the suite to the service: ${index + 1} of ${ways.length}`);
    const result = await sendSigned(first);
    let last = result;
    for (const other of others) if (typeof last === "string") last = await sendSigned(other);
    if (typeof last !== "string") exchanges.push(last);
    else refused.push({ route: first.route, reason: redacted(`${result}${replacedIn(first)}`, stage.secrets) });
  }
  return { exchanges, refused };
}

/** Tries the request as it is, and then with each key. A key that has worked comes first, and ends the search. */
function withKeys(send: Send, keys: readonly string[]): Send {
  let known: string | undefined;
  return async (request) => {
    let reason: string | undefined;
    for (const key of known === undefined ? [undefined, ...keys] : [known, undefined]) {
      const signed = key === undefined ? request : signedAgain(request, key);
      if (key !== undefined && isDeepStrictEqual(signed, request)) continue;
      const result = await send(signed);
      if (typeof result === "string") reason ??= result;
      else {
        known ??= key;
        return result;
      }
    }
    return reason ?? "";
  };
}

async function sendTo(recorder: Recorder, { method, path, headers, body }: SuiteRequest): Promise<void> {
  const own = headers.filter(([name, value]) => !FRAMING.test(name) && !(name === "host" && TEST_HOST.test(value)));
  const bytes = Buffer.from(body, "base64");
  const escaped = path.replace(/[^!-~]/g, (character) => `%${Buffer.from(character, "latin1").toString("hex")}`);
  try {
    const options = {
      method,
      path: escaped,
      agent: false,
      headers: { ...Object.fromEntries(own), "content-length": bytes.length },
    };
    const [response] = await once(httpRequest(recorder.url, options).end(bytes), "response");
    response.destroy();
  } catch {
    // The recorder has the outcome of each request that has reached it.
  }
  await recorder.drained();
}

/** The service may write more than the test did, because no mock takes its work. */
function differenceOf({ status, changed }: SuiteRequest, { outcome, before, settled }: Exchanged): string | undefined {
  if (outcome?.kind !== "responded") return `the service gave no whole response, and its test got ${status}`;
  if (outcome.status !== status) return `the service responded with ${gistOf(outcome)}, and its test got ${status}`;
  const written = new Set(changedRows(before, settled).map(({ place }) => place));
  if (changed.length + written.size === 0) return "it writes nothing, neither in its tests nor at the real service";
  const missing = changed.filter((table) => !written.has(table));
  if (missing.length === 0) return undefined;
  return `the service responded with ${gistOf(outcome)}, and did not write ${missing.join(", ")} as in its test`;
}

function gistOf({ status, headers, body: { text } }: Extract<Outcome, { kind: "responded" }>): string {
  if (headers["location"]) return `${status} to ${headers["location"].replace(/\?.*/s, "")}`;
  const words = (/^\s*</.test(text) ? (/<title>([^<]*)/i.exec(text)?.[1] ?? "") : text).replace(/\s+/g, " ").trim();
  return status < 400 || words === "" ? String(status) : `${status} (${excerpt(words)})`;
}

function replacedIn({ replaced = [] }: SuiteRequest): string {
  // A replaced login explains most refusals.
  const named = [...new Set(replaced)].sort(
    (one, other) => Number(/auth|user/i.test(other)) - Number(/auth|user/i.test(one)),
  );
  return named.length === 0 ? "" : `. The test ${named.slice(0, REPLACED_MAX).join(", and ")}`;
}
