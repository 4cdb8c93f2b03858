/** Lists the data stores that the service uses but Idemproof does not manage. Checkpoints cannot restore them. */

import type { TargetFile } from "../../../model/target/target.ts";
import { usedDatabases } from "../../../service/databases/used-databases.ts";
import type { RunningTarget } from "../../../service/running-target.ts";

export const NO_SUPPORT =
  "Idemproof cannot restore this kind of store: test the routes that write to it as `operations`";

/** The URL schemes of each kind of server that Idemproof can start. */
const SCHEMES = { postgres: /^postg/, mysql: /^(mysql|mariadb)/, redis: /^(redis|valkey)/, amqp: /^amqp/ };
const SCHEME = /^(?:jdbc:)?([a-z][\w+]*):\/\//;

/** One message for each unmanaged store. A message names the setting but never its value, which may hold a password. */
export function foreignStores(file: TargetFile, running: RunningTarget): readonly string[] {
  const { otherServers = [], unknownStores = [] } = running;
  const others = [...otherServers, ...unknownStores.map((service) => `the compose service ${service}`)];
  const ofUser = settingsOf(file).flatMap(([setting, value]) => {
    const [kind] = Object.entries(SCHEMES).find(([, scheme]) => scheme.test(SCHEME.exec(value)?.[1] ?? "")) ?? [];
    if (kind === undefined || value.includes(`\${${kind}`)) return [];
    return `the store in ${setting} is not restored, because the run does not own it: give the service \${${kind}} instead`;
  });
  return [
    ...others.map((name) => `${name} is not restored, because ${NO_SUPPORT}`),
    ...new Set([...ofUser, ...onSharedServers(running)]),
  ];
}

function onSharedServers(running: RunningTarget): readonly string[] {
  return usedDatabases(running)
    .filter(({ store, further }) => further !== undefined && !running.ownServers?.includes(store))
    .map(
      ({ further }) =>
        `the database ${further} is not restored, because it is on your own server: let the run start a server`,
    );
}

function settingsOf({ start, tables, effects, totals }: TargetFile): readonly (readonly [string, string])[] {
  // Skip the variables under Docker Compose, where a URL points to a service of the same stack.
  const variables = Object.entries(start?.compose === undefined ? (start?.env ?? {}) : {});
  const queried = Object.entries({ tables, effects, totals }).flatMap(([name, source]) =>
    source !== undefined && "on" in source ? [source.on ?? []].flat().map((url) => [`${name}.on`, url] as const) : [],
  );
  return [...variables.map(([name, value]) => [`start.env.${name}`, String(value)] as const), ...queried];
}
