import { expect, test } from "vitest";
import { AGES_MS } from "../../../journeys/play/ending/ending.ts";
import { tryFinishedJob } from "../../../journeys/trials/columns/retry/finished-job.ts";
import { differencesBetween, type StateChange } from "../../../model/run/state-changes.ts";
import { extentOf } from "../races/stand-in-route.ts";
import { standInRoute } from "./stand-in-route.ts";

type Changes = readonly StateChange[];

const wallet = (balance: string): StateChange => ({
  kind: "update",
  place: "wallets",
  cells: { balance },
  was: { balance: "100" },
});
const mail = (subject: string): StateChange => ({ kind: "call", place: "mail", cells: { subject } });
const differences = (one: Changes, other: Changes) => differencesBetween(one, other, {});

test.for<[string, Changes, Changes, number]>([
  ["a doubled credit gets a trial", [wallet("130")], [wallet("160")], 1],
  ["a doubled debit gets a trial", [wallet("70")], [wallet("40")], 1],
  ["a second equal call gets a trial", [mail("paid")], [mail("paid"), mail("paid")], 1],
  ["a later fee gets no trial", [wallet("70")], [wallet("65")], 0],
  ["a count of runs gets no trial", [wallet("101")], [wallet("102")], 0],
  ["a reminder gets no trial", [mail("paid")], [mail("paid"), mail("reminder")], 0],
])("after the lease of a finished job, %s", async ([, once, later, trials]) => {
  expect(await trialsAfter(once, later)).toHaveLength(trials);
});

test("the trial sends the request once, lets the lease expire, and must end like a single request", async () => {
  expect(await trialsAfter([wallet("130")], [wallet("160")])).toEqual([`A >  agedMs=${AGES_MS.lease} expects=[A]`]);
});

test.for([{ triesJob: false }, { isClaimed: false }])("a doubled credit gets no such trial with %j", async (more) => {
  expect(await trialsAfter([wallet("130")], [wallet("160")], more)).toEqual([]);
});

/** Lists the trials of a job that has made the changes `once` at first, and `later` after its lease has expired. */
async function trialsAfter(once: Changes, later: Changes, { triesJob = true, isClaimed = true } = {}) {
  const of = (_sent: unknown, _start: unknown, { agedMs = 0 } = {}) => ({
    points: [{ claimed: isClaimed ? ["jobs"] : undefined }],
    trial: { end: { changes: agedMs > 0 ? later : once } },
  });
  const isEqual = (one: Changes, other: Changes) => differences(one, other).length === 0;
  const { route, played } = standInRoute({ baselines: { of }, comparison: { differences, isEqual } });
  await tryFinishedJob(route, { ...extentOf(true), triesJob }, [route]);
  return played;
}
