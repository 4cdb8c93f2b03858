/** Finds a setup request that creates work for a route that a scheduler calls. */
import { randomUUID } from "node:crypto";
import { asFailedTry, Failure } from "../../core/fail.ts";
import { type Candidate, distinct, type Sample, type Written } from "../../http/samples/sample.ts";
import type { Client } from "../../operations/detect/client.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { openClient } from "../proposal/draft.ts";
import { callersOf, type Given, type KeylessOperation } from "../proposal/proposal.ts";
import type { Explored } from "../proposal/tried-operation.ts";
import { formsOf } from "./setups.ts";
import { amountOf, watched } from "./watch.ts";

const SAMPLES_MAX = 16;
/** This limit does not include setup requests. */
export const SCHEDULED_REQUESTS_MAX = 3 + 5 * SAMPLES_MAX;
const EXAMPLE = { item: { request: { method: "POST", path: "/items", body: { note: "${operation}" } } } };

/** Returns null if the route needs a body or reads a key, because then no scheduler calls it. */
export async function tryScheduled(explored: Explored, candidate: Candidate): Promise<KeylessOperation | null> {
  const { name, line, key, keyless, samples } = candidate;
  const { method, path, headers } = samples[0];
  const alone = { method, path, headers: { ...headers, ...keyless?.headers }, body: "" };
  const proposed = (ownSetup: Written, seen: string, whyOff?: string): KeylessOperation => ({
    name,
    line,
    sample: { ...alone, ownSetup },
    lines: { scheduled: { value: true, seen } },
    whyOff,
  });
  const leftOut = (reason: string) =>
    proposed(
      EXAMPLE,
      "a guess from its name",
      `it looks like a scheduled run, but ${reason}, and remove the # before its lines`,
    );
  const scheduler = await openClient({ ...explored, given: asScheduler(explored.given, alone) }, alone, key);
  const { isSuccess, answer, shown } = await scheduler.send({ key: null });
  if (answer.status === 401 || answer.status === 403)
    return leftOut(
      `it got ${shown}. Write the scheduler's header into its \`request\`, and a \`setup\` that makes one item due`,
    );
  if (!isSuccess) return null;
  const prepared = (keyless?.setups ?? []).flatMap((ownSetup) => [inThePast(ownSetup), ownSetup]);
  for (const sample of distinct(
    prepared.flatMap((ownSetup) => formsOf({ ...alone, ownSetup }, keyless?.keyHeader)),
  ).slice(0, SAMPLES_MAX)) {
    const maker = await openClient(explored, sample, key);
    await scheduler.send({ key: null });
    // Measures a baseline first. A faulty scheduled run processes earlier items again, so only an increase shows the
    // new item.
    const usual = amountOf(await watched(explored, scheduler));
    const used = `\${uuid:${randomUUID()}}`;
    const handlesNew = async () =>
      (await isSetUp(maker)) && amountOf(await watched(explored, scheduler, { key: used })) > usual;
    if (!(await handlesNew())) continue;
    if (!(await handlesNew())) return null;
    return proposed(sample.ownSetup ?? {}, "it takes no object, and handled the item that its setup made");
  }
  return leftOut("init found no request that gives it work. Write a `setup` that makes one item due");
}

/** Lets the scheduled request's authorization header replace the caller's, as it does in a run. */
function asScheduler(given: Given, { headers }: Sample): Given {
  if (!("authorization" in headers)) return given;
  const [first] = Object.values(callersOf(given));
  return { ...given, caller: {}, callers: { scheduler: { headers: { ...mapIn(first, ["headers"]), ...headers } } } };
}

/** Moves the future dates that `init` generates into the past. */
function inThePast(setup: Written): Written {
  return JSON.parse(JSON.stringify(setup).replaceAll('"2030-01-01', '"2020-01-01')) as Written;
}

async function isSetUp(client: Client): Promise<boolean> {
  return !((await client.trySetup().catch(asFailedTry)) instanceof Failure);
}
