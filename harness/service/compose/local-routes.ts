/**
 * The addresses that a relay intercepts in its service's network namespace. Store host names resolve to them, so the
 * application reaches our proxies with its own settings. Addresses of this machine also lead to our stack, never to the
 * developer's running copy.
 */
import type { FoundStore } from "./find-stores.ts";
import { hostNamesOf, type Project, portsOf, type Service, variablesOf } from "./project.ts";
import type { Endpoint } from "./tunnel.ts";

export interface LocalRoute {
  readonly at: Endpoint;
  readonly service: string;
  readonly port: number;
}

export interface LocalRoutes {
  /** Addresses by host name. */
  readonly hosts: Readonly<Record<string, string>>;
  readonly routes: readonly LocalRoute[];
}

const HOST_NAMES = ["host.docker.internal", "gateway.docker.internal", "host.containers.internal"];
const HOST_ADDRESS = "127.0.2.1";

/**
 * Computes the host entries and forwarded ports of one service. `proxied` lists the stores that it reaches through the
 * relay. `ownPorts` lists the ports on which it listens.
 */
export function localRoutesOf(
  project: Project,
  name: string,
  stores: readonly FoundStore[],
  proxied: readonly FoundStore[],
  ownPorts: readonly number[],
): LocalRoutes {
  const own = project.services[name] ?? {};
  const others = Object.entries(project.services).filter(([other]) => other !== name);
  const listening = (service: string): readonly number[] => {
    const store = stores.find((one) => one.service === service);
    return [
      ...(store ? [store.port, ...(store.kind.otherPorts ?? [])] : []),
      ...portsOf(project.services[service] ?? {}),
    ];
  };
  const samePorts = (host: string, service: string): readonly LocalRoute[] =>
    listening(service).map((port) => ({ at: { host, port }, service, port }));
  const published = (host: string): readonly LocalRoute[] =>
    others.flatMap(([service, { ports = [], network_mode }]) =>
      network_mode === "host"
        ? samePorts(host, service)
        : ports.map(({ target, published }) => ({ at: { host, port: Number(published) }, service, port: target })),
    );
  const namespace = namespaceOf(name, own);
  const neighbours = others.filter(([other, service]) => namespaceOf(other, service) === namespace);
  const hostNames = hostAliasesOf(own);
  const routes = [
    ...proxied.flatMap(({ service }, index) => samePorts(storeAddress(index), service)),
    ...(hostNames.length > 0 ? published(HOST_ADDRESS) : []),
    ...(own.network_mode === "host"
      ? published("127.0.0.1")
      : neighbours.flatMap(([one]) => samePorts("127.0.0.1", one))),
  ].filter(({ at }) => at.port > 0 && !ownPorts.includes(at.port));
  const hosts = [
    ...extraHostsOf(own),
    ...hostNames.map((host) => [host, HOST_ADDRESS]),
    ...proxied.flatMap(({ service }, index) =>
      hostNamesOf(project, service).map((host) => [host, storeAddress(index)]),
    ),
  ];
  const distinct = new Map(routes.toReversed().map((route) => [`${route.at.host}:${route.at.port}`, route]));
  return { hosts: Object.fromEntries(hosts), routes: [...distinct.values()] };
}

/** Two stores can have the same port, so each has its own address. */
function storeAddress(index: number): string {
  return `127.0.1.${index + 2}`;
}

function namespaceOf(name: string, { network_mode: mode = "" }: Service): string {
  if (mode === "host") return mode;
  return mode.startsWith("service:") ? mode : `service:${name}`;
}

/** The names by which a service expects to reach this machine. */
export function hostAliasesOf(service: Service): readonly string[] {
  const texts = [...Object.values(variablesOf(service)), ...(service.command ?? [])];
  const declared = extraHostsOf(service).flatMap(([host, address]) => (address === "host-gateway" ? [host] : []));
  return [...new Set([...declared, ...HOST_NAMES.filter((host) => texts.some((text) => text.includes(host)))])];
}

function extraHostsOf({ extra_hosts = [] }: Service): readonly (readonly [string, string])[] {
  if (!Array.isArray(extra_hosts)) return Object.entries(extra_hosts);
  return extra_hosts.map((line: string) => [line.replace(/[=:].*/, ""), line.replace(/^[^=:]*[=:]/, "")] as const);
}
