/**
 * Builds the URLs by which an environment's processes reach each other. Connections that can get network faults go
 * through Toxiproxy, separately for each replica.
 */

import { hostOf } from "../../core/host.ts";
import { accessOf } from "../../http/burst/access.ts";
import type { LinkName } from "../../model/run/fault.ts";
import type { LinkState } from "../../model/run/scenario.ts";
import type { RunningTarget } from "../running-target.ts";
import type { Servers } from "../servers.ts";
import type { Names } from "../start/target-command.ts";
import { type Database, isMain } from "../store.ts";
import { type Address, atAddress } from "./address.ts";
import { completed } from "./network.ts";

/** For each replica, the URLs by which it reaches servers over its own links, by server name. */
export async function replicaRoutes(servers: Servers, replicas: number): Promise<readonly Names[]> {
  const { links } = servers.network;
  if (links === null) return [];
  const { processor } = servers;
  const database = databaseLink(servers) === "there" ? linkedDatabase(servers.databases) : null;
  return Promise.all(
    Array.from({ length: replicas }, async (_, replica) => {
      const through = async (name: LinkName, url: string, address: Address): Promise<string> => {
        const { host, port } = await links.fromReplica(name, replica, address);
        return atAddress(url, host, port);
      };
      return {
        ...(database && {
          [database.name]: await through("database", database.url, database.store.endpointOf(database.url).address),
        }),
        ...(processor && {
          processor: new URL(await through("processor", processor.url, webAddress(processor.url))).origin,
        }),
      };
    }),
  );
}

/** The only database whose connections go through Toxiproxy and can get network faults, or null. */
export function linkedDatabase(databases: readonly Database[]): Database | null {
  return databases.filter(isMain).find(({ store }) => store.faults.hasLink) ?? null;
}

/** Adds to the target a Toxiproxy link from the client to each replica, and the availability of each kind of link. */
export async function withLinks(running: RunningTarget, servers: Servers): Promise<RunningTarget> {
  const { links, state, fetching } = servers.network;
  // Toxiproxy passes TLS on unchanged, and the certificate of a replica does not name the address of a link.
  // A link would also bypass the proxy of a service.
  const isPlain = running.urls.every((url) => url.protocol === "http:" && !accessOf(url).proxy);
  const linked = {
    ...running,
    links: {
      client: isPlain ? state : "absent",
      database: databaseLink(servers),
      processor: servers.processor === null ? "absent" : state,
    } satisfies Record<LinkName, LinkState>,
  };
  if (links === null) return linked;
  if (fetching !== undefined) {
    const open = async (): Promise<RunningTarget> =>
      withLinks(running, { ...servers, network: await completed(servers.network) });
    return { ...linked, lateLinks: { fetching, open } };
  }
  const clientLink = async (url: URL, replica: number): Promise<URL> => {
    const { host, port } = await links.toReplica(replica, webAddress(url.href));
    return new URL(atAddress(url.href, host, port));
  };
  return {
    ...linked,
    clientLinks: isPlain ? await Promise.all(running.urls.map(clientLink)) : [],
    controls: { ...running.controls, link: (name, replica) => links.get(name, replica) },
  };
}

function databaseLink(servers: Servers): LinkState {
  const { network } = servers;
  const database = linkedDatabase(servers.databases);
  if (database === null) return "absent";
  const { checksCertificate } = database.store.endpointOf(database.url);
  if (network.state !== "there" || !checksCertificate) return network.state;
  return {
    skip: "the URL of the database asks for TLS, and the server's certificate does not name the address of a link",
  };
}

function webAddress(url: string): Address {
  const parsed = new URL(url);
  return { host: hostOf(parsed), port: Number(parsed.port || (parsed.protocol === "https:" ? 443 : 80)) };
}
