/**
 * Finds the jobs that run only at startup. It looks at the statements that the service sent when it first started, so a
 * service without such a job does not have to be restarted for this search.
 */

import { sendOnce } from "../../../http/burst/send-once.ts";
import type { TimedJob } from "../../../model/run/timed-job.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import type { Statement } from "../../../service/store-proxy/statement.ts";
import { comparesValues } from "../../play/background/polls.ts";
import { QUIET_MS } from "../../play/service/waits.ts";
import { changedRows, tablesIn } from "../../play/state/checkpoint.ts";
import type { ProbeSetting } from "../identity/probe.ts";
import { writtenRows } from "../journey-actions.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { AGES, afterTime } from "./passed-time.ts";
import { OF_QUEUE } from "./service-jobs.ts";

const READY_MS = 2_000;

export interface TableFacts {
  /** The service's own tables, without the database's system tables. */
  readonly own: ReadonlySet<string>;
  /** `written` has the tables that the test writes, and `timed` those in which it stores a timestamp. */
  readonly written: ReadonlySet<string>;
  readonly timed: () => ReadonlySet<string>;
  /**
   * The tables into which the service inserts default rows at startup.
   * A read of such a table at startup only checks that those rows exist, and is not a sign of a job.
   */
  readonly seeded: ReadonlySet<string>;
}

/**
 * Lists the startup jobs. It ignores the statements of the readiness check, and those in `ofTimers`, which belong to
 * timed jobs that also run at startup.
 */
export async function startJobsOf(setting: ProbeSetting, all: readonly JourneyRequest[], ofTimers: readonly string[]) {
  const jobs = jobsWithout(ofTimers, setting, all);
  return jobs.length === 0 ? jobs : jobsWithout([...ofTimers, ...(await readinessStatements(setting))], setting, all);
}

/** Repeats the readiness check to learn its statements. At startup, they may have been mixed with those of a job. */
async function readinessStatements({ target: { gate, waits }, service }: ProbeSetting): Promise<readonly string[]> {
  const [url] = service.running.urls;
  const [method, path] = service.target.file.start?.ready?.split(" ") ?? [];
  if (!url || !method || !path) return [];
  const { length } = gate.observed;
  const limits = { timeoutMs: READY_MS, signal: service.signal };
  await gate.asking(() => sendOnce(url, { method, path, headers: {}, body: "" }, limits));
  // A handler may save its session after the response.
  await waits.settle(QUIET_MS);
  return gate.observed.slice(length).flatMap(({ at }) => at.statement?.name ?? []);
}

function jobsWithout(ofOthers: readonly string[], setting: ProbeSetting, all: readonly JourneyRequest[]) {
  const { target, service } = setting;
  const { storeProxies, workers } = service.running;
  const { start, work } = service.target.file;
  const isOnlyReplica = storeProxies.length === 1;
  // Look at the last replica, because the first one may also have run the migrations and the seed.
  const replica = { proxy: storeProxies.at(-1), command: start?.command, isAlone: isOnlyReplica, worker: undefined };
  const beside = (workers?.all ?? [])
    .filter(({ name, given }) => name === given)
    .map(({ proxy, given }) => ({
      proxy,
      command: start?.beside?.[given],
      isAlone: !work?.several?.includes(given),
      worker: given,
    }));
  const facts = tableFactsOf(setting, all);
  // A statement that requests also send may not be from a job: a seed script may have sent requests earlier.
  const served = new Set(all.flatMap(({ steps }) => steps.flatMap(({ at }) => (at.isLate ? [] : at.statement?.name))));
  return [replica, ...beside].flatMap(({ proxy, command = "", isAlone, worker }): TimedJob | [] => {
    const sent = proxy?.ofStart.all.filter(({ text }) => !ofOthers.includes(text) && !target.polls.isQuick(text)) ?? [];
    const found = sent.filter((one) => mayFindDueRows(one, facts));
    if (found.length === 0) return [];
    const ofStart = {
      command,
      listens: worker === undefined && start?.ready !== undefined,
      statements: found.map(({ text }) => text),
      tables: found.flatMap(({ reads, writes }) => [...reads, ...writes]),
      isGuess: !found.some(({ text }) => comparesValues(text) && !served.has(text)),
      precedesRequests: worker === undefined && isAlone,
    };
    return { kind: "start", name: worker ? `at start of ${worker}` : "at start", isAlone, ofStart };
  });
}

export function mayFindDueRows({ text, reads, writes }: Statement, facts: TableFacts): boolean {
  if (OF_QUEUE.test(text)) return false;
  const isInsert = text.startsWith("insert");
  const tables = (isInsert ? reads.filter((one) => !writes.includes(one)) : [...reads, ...writes]).filter((one) =>
    facts.own.has(one),
  );
  if (comparesValues(text)) return tables.length > 0;
  const changesRows = !isInsert && writes.length > 0;
  return tables.some(
    (one) => facts.written.has(one) && (changesRows || (!facts.seeded.has(one) && facts.timed().has(one))),
  );
}

function tableFactsOf({ target, service }: ProbeSetting, all: readonly JourneyRequest[]): TableFacts {
  const namesOf = (rows: readonly { readonly place: string }[]) => new Set(rows.map(({ place }) => baseNameOf(place)));
  const sent = service.running.storeProxies.flatMap(({ ofStart }) => ofStart.all);
  const agedIn = ({ after }: JourneyRequest) =>
    changedRows(after, afterTime(after, target.origin.first, AGES[0].ms, all));
  let timed: ReadonlySet<string> | undefined;
  return {
    own: new Set([...tablesIn(target.origin.first).keys()].map(baseNameOf)),
    written: namesOf(all.flatMap(writtenRows)),
    timed: () => (timed ??= namesOf(all.filter((one) => writtenRows(one).length > 0).flatMap(agedIn))),
    seeded: new Set(sent.flatMap(({ text, writes }) => (text.startsWith("insert") ? writes : []))),
  };
}
