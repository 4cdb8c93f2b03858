/**
 * The compose file of one environment. It is a whole file, because an override cannot remove keys in every version of
 * Compose. It has a network and volumes of its own, and publishes no port.
 */
import { hash } from "node:crypto";
import { copyFile, mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { LABEL } from "../containers/container.ts";
import { skewedClock } from "../replicas/skewed-clock.ts";
import type { DockerContext } from "./docker.ts";
import type { PlannedMount } from "./mounts.ts";
import type { Plan } from "./plan.ts";
import { asFiles, composeText, hostNamesOf, type Mount, variablesOf } from "./project.ts";
import { SOCKET_IN_RELAY } from "./tunnel.ts";
import { directNameOf, type Unit } from "./units.ts";

/** Where a container has the certificates and start-up files of our HTTPS proxy. */
export const PROXY_FOLDER = "/idemproof-proxy";

/**
 * The keys that are removed from each service, because Idemproof sets them or does their work. Labels would expose our
 * containers to a running Traefik.
 */
const REMOVED = new Set(
  `annotations attach build cgroup_parent container_name depends_on deploy develop env_file expose external_links
  extra_hosts healthcheck ipc label_file labels links logging mac_address models network_mode networks pid ports
  post_start pre_start pre_stop profiles pull_policy restart scale stdin_open tty use_api_socket uts volumes
  volumes_from`.split(/\s+/),
);
/** These keys must be set on the container that owns the network namespace. */
const OF_NAMESPACE = ["hostname", "domainname", "dns", "dns_opt", "dns_search", "sysctls"];

/**
 * The settings of an isolated network. The bridge gets no IP address, so the host and the stack cannot reach each other
 * under any firewall rules.
 */
const ISOLATED = { internal: true, driver_opts: { "com.docker.network.bridge.inhibit_ipv4": "true" } };

/** Resolves to the path of the file. */
export async function writeIsolatedFile(context: DockerContext, plan: Plan, units: readonly Unit[]): Promise<string> {
  const { directory, project } = context;
  const planned = Object.values(plan.mounts).flat();
  const files = new Set(planned.flatMap(({ action, mount }) => (action === "file" ? (mount.source ?? []) : [])));
  for (const source of files) await copyFile(source, join(directory, idOf("file", source)));
  for (const unit of units) if (unit.relay !== null) await mkdir(socketFolderOf(context, unit));
  const path = join(directory, `${project}.json`);
  const labels = { [LABEL]: project };
  const services = units.flatMap((unit) => servicesOf(context, plan, unit));
  const volumes = services.flatMap(([, { volumes = [] }]) => volumes).filter(({ type }) => type === "volume");
  const file = {
    services: Object.fromEntries(inTurnForVolumes(services)),
    networks: { default: { labels, enable_ipv6: false, ...(!plan.compose.outbound && ISOLATED) } },
    volumes: Object.fromEntries(volumes.map(({ source }) => [source, { labels }])),
    secrets: await asFiles(plan.project.secrets, "secret", directory),
    configs: await asFiles(plan.project.configs, "config", directory),
  };
  await writeFile(path, composeText(file));
  return path;
}

type Definition = { readonly volumes?: readonly Mount[]; readonly [key: string]: unknown };

/**
 * Orders services that share a volume. A new container fills an empty volume from its image, and the engine fails if
 * two do so at once.
 */
export function inTurnForVolumes(services: readonly [string, Definition][]): readonly [string, Definition][] {
  const filledBy = ({ volumes = [] }: Definition) =>
    volumes.flatMap(({ type, source }) => (type === "volume" ? (source ?? []) : []));
  return services.map(([name, own], index) => {
    const earlier = services
      .slice(0, index)
      .filter(([, other]) => filledBy(other).some((one) => filledBy(own).includes(one)));
    return [name, earlier.length === 0 ? own : { ...own, depends_on: earlier.map(([other]) => other) }];
  });
}

function servicesOf(context: DockerContext, plan: Plan, unit: Unit): readonly [string, Definition][] {
  const { project, directory } = context;
  const given = plan.project.services[unit.service] ?? {};
  const kept = Object.entries(given).filter(([key]) => !REMOVED.has(key));
  const store = plan.stores.find(({ service }) => service === unit.service);
  const adapted = store?.kind.adapt?.(store.facts, plan);
  const common = (name: string) => ({
    container_name: `${project}-${name}`,
    labels: { [LABEL]: project },
    pull_policy: "never",
    // Disable Docker's logging and health check. Idemproof reads the output itself, and runs the check only until it
    // passes.
    logging: { driver: "none" },
    healthcheck: { disable: true },
  });
  const own = {
    ...Object.fromEntries(kept.filter(([key]) => !OF_NAMESPACE.includes(key))),
    ...(unit.replica !== null && needsInit(plan) && { init: true }),
    ...common(unit.name),
    ...adapted,
    ...(given.deploy?.resources !== undefined && { deploy: { resources: given.deploy.resources } }),
    image: plan.images[unit.service]?.tag,
    environment: { ...variablesOf(given), ...adapted?.environment },
    volumes: [
      ...(plan.mounts[unit.service] ?? []).flatMap((one) => mountFor(one, directory)),
      ...(unit.usesProxy ? [{ type: "volume", source: "proxy", target: PROXY_FOLDER }] : []),
      ...(unit.replica === null ? [] : clockMounts(plan)),
    ],
  };
  const aliases = [...hostNamesOf(plan.project, unit.service), directNameOf(plan, unit.service)];
  const namespace = {
    ...Object.fromEntries(kept.filter(([key]) => OF_NAMESPACE.includes(key))),
    networks: { default: { aliases } },
    extra_hosts: Object.entries(unit.local.hosts).map(([host, address]) => `${host}:${address}`),
  };
  if (unit.relay === null) return [[unit.name, { ...own, ...namespace }]];
  const socket = { type: "bind", source: socketFolderOf(context, unit), target: dirname(SOCKET_IN_RELAY) };
  const volumes = plan.relay.sharesFiles ? [...(plan.relay.service.volumes ?? []), socket] : [];
  return [
    [unit.relay, { ...plan.relay.service, ...common(unit.relay), ...namespace, volumes, user: "0", stdin_open: true }],
    [unit.name, { ...own, network_mode: `service:${unit.relay}` }],
  ];
}

/**
 * Whether to add an init process. A container's first process ignores SIGTERM unless it has a handler, so each stop
 * would time out.
 */
function needsInit({ project, compose, images }: Plan): boolean {
  const { init, entrypoint, command } = project.services[compose.service] ?? {};
  const { Entrypoint, Cmd } = images[compose.service]?.config ?? {};
  const words = [entrypoint ?? Entrypoint ?? [], command ?? Cmd ?? []].flat();
  return init === undefined && !words.some((word) => /init$|tini|s6-|systemd/.test(word));
}

export function socketFolderOf({ directory }: DockerContext, unit: Unit): string {
  return join(directory, idOf("relay", unit.name));
}

function mountFor({ action, mount }: PlannedMount, directory: string): readonly Mount[] {
  const { type, source = "", target, read_only = false } = mount;
  switch (action) {
    case "keep":
      return [mount];
    case "drop":
      return [];
    case "file":
      return [{ ...mount, source: join(directory, idOf(action, source)) }];
    case "folder":
      return [{ type: "volume", source: idOf(action, source), target, read_only, volume: { nocopy: true } }];
    case "volume":
      return [{ type: "volume", source: idOf(type, source), target, read_only }];
  }
}

/** Mounts libfaketime. A replica loads it only during the skewed-clock fault. */
function clockMounts({ relay }: Plan): readonly Mount[] {
  const library = relay.sharesFiles ? skewedClock()?.["LD_PRELOAD"] : undefined;
  return library === undefined ? [] : [{ type: "bind", source: library, target: CLOCK_LIBRARY, read_only: true }];
}

export const CLOCK_LIBRARY = "/idemproof-faketime.so";

function idOf(kind: string, source: string): string {
  return `${kind}-${hash("sha256", source, "hex").slice(0, 12)}`;
}
