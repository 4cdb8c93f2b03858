/**
 * What a request costs in the databases that `tables.on` names by their URL. No proxy stands before those, so their
 * change logs show the commits and the tables of the key, and their own counters show the statements.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../../../core/median.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Stage } from "../../../operations/run/stage.ts";
import { placesOf } from "../../../operations/run/tables/open-logs.ts";
import { mentions } from "../../../service/store-proxy/held-session.ts";
import type { ChangeLog, Commit } from "../../../service/stores/changes/change-log.ts";
import { storeAt } from "../../../service/stores/list.ts";
import { type CommandCounter, type Costs, requestCosts } from "../../../service/stores/request-costs.ts";
import type { Store } from "../../../service/stores/store.ts";
import type { Sender } from "../../sender/sender.ts";
import type { ExactCosts } from "../exact-costs.ts";
import { type LoadTarget, sendAndRecord } from "../load-target.ts";
import { type BenchClass, MAIN_CLASSES } from "../report/bench-class.ts";
import { makeUsedKeys } from "../single-request.ts";
import { exactly } from "../subject.ts";
import { formsOf, type KeyPlace, type RoleOf } from "./key-places.ts";
import { rolesIn } from "./operation-price.ts";

const REQUESTS = 7;
/** Many libraries store the response right after they have sent it. */
const AFTER_RESPONSE_MS = 50;

interface WatchedDatabase {
  readonly url: string;
  readonly store: Store;
}

export function watchedDatabases({ target: { file } }: Stage): readonly WatchedDatabase[] {
  if (file.tables?.watch === false) return [];
  return placesOf(file, []).flatMap((url) => {
    const store = storeAt(url);
    return store === undefined ? [] : { url, store };
  });
}

export async function watchedCostsOf(target: LoadTarget, sender: Sender) {
  const { stage, traffic, measurements } = target;
  const databases = watchedDatabases(stage);
  const sql = databases.find(({ store }) => store.sql);
  const options = { signal: stage.signal, isOwnDatabase: false, isOwnServer: false };
  // The log comes first, because it waits for open transactions, and a counter may hold one.
  const openedLog = (await sql?.store.changeLog?.(sql.url, options)) ?? null;
  await using log = typeof openedLog === "string" ? null : openedLog;
  const opened = sql && ((await sql.store.statementCounter?.(sql.url)) ?? `${sql.store.title} has no counter for them`);
  await using statements = typeof opened === "object" ? opened : null;
  const other = databases.find(({ store }) => store.commandCounter);
  await using commands = (await other?.store.commandCounter?.(other.url)) ?? null;
  const notes = [
    ...(typeof opened === "string" ? [`statements were not counted: ${opened}`] : []),
    ...(typeof openedLog === "string" ? [`commits were not counted: ${openedLog}`] : []),
  ];
  const costs = new Map<BenchClass, Costs>();
  let found = { places: [] as readonly KeyPlace[], bodyBytes: 0 };
  await makeUsedKeys(target, sender);
  for (const name of MAIN_CLASSES.filter((one) => measurements.has(one))) {
    const commits: number[] = [];
    let [key, bodyBytes, isExpected] = ["", 0, true];
    const before = async (): Promise<void> => {
      if (name === "first-use" || name === "baseline") await traffic.prepare(name, exactly(1));
      await commitsIn(log);
    };
    const request = async (): Promise<void> => {
      const plan = traffic.plan(name, stage.now(), null);
      const attempt = plan && traffic.build(plan);
      const outcome = attempt && (await sendAndRecord(target, attempt, sender)).outcome;
      isExpected &&= outcome !== null && traffic.belongs(name, outcome);
      [key, bodyBytes] = [attempt?.key ?? "", outcome?.kind === "responded" ? outcome.body.bytes : 0];
      await sleep(AFTER_RESPONSE_MS);
    };
    const after = async (): Promise<void> => {
      const own = await commitsIn(log);
      commits.push(own.length);
      if (name === "first-use" && sql)
        found = { places: placesIn(own, key, sql.url, rolesIn(stage.target.file)), bodyBytes };
    };
    const counters: readonly (CommandCounter | null)[] = [statements, commands];
    const counted = await requestCosts({ database: null, counters }, REQUESTS, request, { before, after });
    if (isExpected) costs.set(name, { ...counted, ...(log && { commits: median(commits) }) });
    else notes.push(`the costs of one ${name} request were not measured: one got an unexpected response`);
  }
  const exactCosts: ExactCosts = { costs, note: notes.length === 0 ? null : redacted(notes.join("; "), stage.secrets) };
  return { exactCosts, ...found };
}

async function commitsIn(log: ChangeLog | null): Promise<readonly Commit[]> {
  const commits: Commit[] = [];
  for await (const batch of log?.read() ?? []) commits.push(...batch.filter(({ changes }) => changes.length > 0));
  return commits;
}

/** The tables that got a row with the key. */
function placesIn(commits: readonly Commit[], key: string, url: string, roleOf: RoleOf): readonly KeyPlace[] {
  const changes = commits.flatMap((one) => one.changes);
  const nameOf = ({ table }: (typeof changes)[number]): string => table.name.toLowerCase().split(".").at(-1) ?? "";
  const withKey = changes.filter(
    ({ kind, after }) => kind === "insert" && mentions(JSON.stringify(after), formsOf(key)),
  );
  return [...new Set(withKey.map(nameOf))].map((name) => ({
    name,
    database: url,
    isTable: true,
    isShared: roleOf(name) === "effect" || changes.every((one) => nameOf(one) === name),
  }));
}
