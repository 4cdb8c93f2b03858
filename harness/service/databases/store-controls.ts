/**
 * Combines the fault controls of all databases of a target. Any database may hold the keys, so a fault hits all that
 * support it, unless its step names one.
 */
import { settleAll } from "../../core/settle-all.ts";
import type { Controls, Cure, DatabaseControls, Injection, StoreControls } from "../../model/run/controls.ts";
import type { StartedDatabase } from "./databases.ts";

export function controlsOverStores(
  started: readonly StartedDatabase[],
): Pick<Controls, "database" | "store" | "alone"> {
  const servers = started.map(({ server }) => server);
  const databases = servers.flatMap(({ controls }) => controls ?? []);
  const stores = servers.flatMap(({ store }) => store ?? []);
  const [first] = databases;
  return {
    ...(first && { database: allDatabases(first, databases) }),
    ...(stores.length > 0 && { store: allStores(stores) }),
    alone: Object.fromEntries(
      started.map(({ name, server: { controls, store } }) => [
        name,
        { ...(controls && { database: controls }), ...(store && { store }) },
      ]),
    ),
  };
}

/**
 * Combines the controls of several databases. Triggers and table locks apply only to the first: exactly one write must
 * fail, and locks in two servers can cause a deadlock that neither server detects.
 */
function allDatabases(first: DatabaseControls, all: readonly DatabaseControls[]): DatabaseControls {
  const crashes = all.flatMap(({ crash }) => crash ?? []);
  return {
    ...first,
    endSessions: async () => void (await runAll(all.map(({ endSessions }) => endSessions))),
    ...(crashes.length > 0 && { crash: () => injectAll(crashes) }),
  };
}

function allStores(all: readonly StoreControls[]): StoreControls {
  const evictions = all.flatMap(({ evict }) => evict ?? []);
  const failovers = all.flatMap(({ fallBehind }) => fallBehind ?? []);
  return {
    restart: async () => void (await runAll(all.map(({ restart }) => restart))),
    ...(evictions.length > 0 && { evict: async () => combined(await runAll(evictions)) }),
    ...(failovers.length > 0 && { fallBehind: () => injectAll(failovers) }),
  };
}

function runAll<Result>(actions: readonly (() => Promise<Result>)[]): Promise<readonly Result[]> {
  return settleAll(actions.map((action) => action()));
}

async function injectAll(faults: readonly (() => Promise<Cure>)[]): Promise<Cure> {
  const cures = await runAll(faults);
  return async () => void (await runAll(cures));
}

function combined(results: readonly Injection[]): Injection {
  const [first] = results;
  if (first !== undefined && results.every(({ impossible }) => impossible !== undefined)) return first;
  return {
    hasFired: results.some(({ hasFired }) => hasFired),
    place: results.flatMap(({ place }) => place ?? []).join(" and "),
  };
}
