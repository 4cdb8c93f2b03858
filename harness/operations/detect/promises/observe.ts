/** Infers a contract from how a service treats keys. Promises that no request reveals stay `undocumented`. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import { type Client, refusalOf } from "../client.ts";
import { Identity } from "../identity.ts";
import { ofDuplicates } from "./duplicates.ts";
import { ofKeys } from "./keys.ts";
import { type Observation, PROMISES, type PromiseName, unseen } from "./observation.ts";
import { ofReplay } from "./retries.ts";
import { ofError, ofPayloads, ofScope } from "./reuse.ts";
import { sendSettled } from "./settled.ts";

/** The wait before a failed retry is sent again. A busy service may store its response this long after sending it. */
const STORED_LATE_MS = 1_000;

const WHY_UNSEEN: Partial<Record<PromiseName, string>> = {
  "scope.caller": "not tried: it needs a second user",
  "scope.endpoint": "not tried: it needs a second operation",
  "scope.query": "not tried: it needs `query`",
  "stored.validation": "not tried: it needs `invalid`",
  "stored.failedBeforeEffect": "not tried: it needs `fails`",
  retentionMs: "not tried: say how long a key is kept, in milliseconds",
  leaseMs: "not tried: say when a retry may take over the key of a request that died",
  internalHeaders: "not tried: name the headers that only your own servers may set",
};

/** Observes the client's operation. `earlier` is the client of another operation, for testing the scope of keys. */
export async function observe(client: Client, earlier?: Client): Promise<readonly Observation[]> {
  const { query, invalid, fails, request } = client.operation;
  const [other, first] = [await client.send(), await sendSettled(client)];
  const failed = [other, first].find(({ isSuccess }) => !isSuccess);
  if (failed !== undefined)
    throw new Failure(
      "not-ready",
      `${request.method} ${failed.path} got ${failed.shown}, expected a success: check the request and its user`,
      { refusal: refusalOf(failed, "repeat") },
    );
  const trial = { client, first, identity: new Identity(first, other) };
  let retry = await client.send({ operation: first.operation });
  if (!retry.isSuccess) {
    await sleep(STORED_LATE_MS, undefined, { signal: client.traffic.signal });
    retry = await client.send({ operation: first.operation });
  }
  const wrong =
    retry.isRefusal && invalid !== undefined ? await client.send({ payload: { kind: "invalid" } }) : undefined;
  const found = [...ofReplay(trial, retry, wrong), ...(await ofKeys(trial))];
  // Stops if retries are not replayed. A conflict or a mismatch would then look like the response to any retry.
  if (!trial.identity.isSame(first, retry)) return found.filter(({ promise }) => promise !== "key.caseSensitive");
  const [, caller] = Object.keys(client.target.file.callers);
  found.push(...(await ofPayloads(trial)), ...(await ofDuplicates(trial)));
  if (caller !== undefined) found.push(await ofScope("scope.caller", client, client, { caller }));
  if (earlier !== undefined) found.push(await ofScope("scope.endpoint", earlier, client));
  if (query !== undefined) found.push(await ofScope("scope.query", client, client, { withQuery: true }));
  if (invalid !== undefined) found.push(await ofError("stored.validation", client, { payload: { kind: "invalid" } }));
  if (fails !== undefined) found.push(await ofError("stored.failedBeforeEffect", client, { condition: "fails" }));
  // Retries again at the end, because a replay of the current state differs only after that state has changed.
  const late = await client.send({ operation: first.operation });
  const body = ofReplay(trial, late).find(({ promise, actual }) => promise === "replay.body" && actual === undefined);
  return found.map((one) => (one.promise === body?.promise && one.value === "verbatim" ? body : one));
}

export type SamePromise = readonly [Observation, ...Observation[]];

/** Groups the observations of all operations by promise. */
export function byPromise(observations: readonly Observation[]): readonly SamePromise[] {
  return PROMISES.map((promise) => {
    const [first = unseen(promise, WHY_UNSEEN[promise] ?? "not tried"), ...others] = observations.filter(
      (one) => one.promise === promise,
    );
    return [first, ...others];
  });
}
