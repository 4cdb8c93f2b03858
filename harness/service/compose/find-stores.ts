/** Finds the stores among the services of a project, and gives them their names in a target file. */
import { Failure } from "../../core/fail.ts";
import type { Variables } from "../../model/run/controls.ts";
import type { ImageConfig } from "../containers/testcontainers.ts";
import type { StartedStore } from "../store.ts";
import type { ComposeStore, StoreService } from "./compose-store.ts";
import { hostNamesOf, isAwaited, type Project, type Service, variablesOf } from "./project.ts";
import { rabbitmqService } from "./rabbitmq-service.ts";

export interface FoundStore {
  readonly service: string;
  /**
   * The store's name in a target file, such as `postgres` for the first PostgreSQL, `postgres.SERVICE` for another one,
   * or `amqp` for RabbitMQ.
   */
  readonly name: string;
  readonly id: string;
  readonly title: string;
  readonly kind: ComposeStore;
  readonly facts: StoreService;
  readonly port: number;
  /** The store's URL, if the user gave one in `start.compose.stores`. */
  readonly givenUrl?: URL;
}

export interface StoreSearch {
  readonly project: Project;
  /** The service under test. */
  readonly service: string;
  /** The image configuration of each service. Empty until the images are built or pulled. */
  readonly configs: Readonly<Record<string, ImageConfig>>;
  readonly declared: Variables;
  readonly stores: readonly StartedStore[];
}

type Kind = Pick<FoundStore, "id" | "title" | "kind">;

/** The stores that the service under test uses come first. */
export async function findStores(search: StoreSearch): Promise<readonly FoundStore[]> {
  const { project, service: tested, declared } = search;
  const kinds: Kind[] = [{ id: "amqp", title: "RabbitMQ", kind: rabbitmqService }];
  for (const { id, title, compose } of search.stores) if (compose) kinds.push({ id, title, kind: await compose() });
  const found = Object.keys(project.services).flatMap((service) => {
    const text = declared[service];
    if (service === tested || text === "none") return [];
    const kind =
      text === undefined ? kinds.find((one) => runs(search, service, one.kind)) : declaredKind(kinds, service, text);
    if (kind === undefined) return [];
    const facts = factsOf(search, service, kind.kind);
    const givenUrl = text?.includes("://") ? new URL(text) : undefined;
    const byName = facts.clientUrls.find(({ hostname }) => hostNamesOf(project, service).includes(hostname));
    const port = Number(givenUrl?.port || kind.kind.portOf(facts) || byName?.port) || kind.kind.defaultPort;
    return [{ ...kind, service, facts, port, ...(givenUrl && { givenUrl }) }];
  });
  const rank = (service: string): number =>
    Number(/test|replica|slave/.test(service)) + (uses(project, tested, service) ? 0 : 2);
  const sorted = found.toSorted((one, other) => rank(one.service) - rank(other.service));
  return sorted.map((one) => {
    const isFirst = sorted.find(({ id }) => id === one.id) === one;
    return { ...one, name: isFirst ? one.id : `${one.id}.${one.service.replaceAll(/\W/g, "_")}` };
  });
}

function declaredKind(kinds: readonly Kind[], service: string, text: string): Kind {
  const scheme = text.replace(/:.*/s, "");
  const kind = kinds.find((one) => one.kind.schemes.test(scheme));
  if (kind !== undefined && (scheme === text || URL.canParse(text))) return kind;
  const ids = kinds.map(({ id }) => id).join(", ");
  throw new Failure("usage", `start.compose.stores.${service}: expected ${ids}, a URL of one of them, or none`);
}

/**
 * Whether the service runs this kind of store. The image is not enough: migrations and backups often use it with
 * another command.
 */
function runs({ project, configs }: StoreSearch, name: string, kind: ComposeStore): boolean {
  const { image = "", command, entrypoint } = project.services[name] ?? {};
  const { Cmd, Entrypoint } = configs[name] ?? {};
  const own = [...(entrypoint ?? []), ...(command ?? [])];
  if (isAwaited(project, name) || /sentinel/.test(`${image} ${own.join(" ")}`)) return false;
  if (kind.program.test(own.join(" "))) return true;
  const repository = image.replace(/@.*/, "").replace(/.*\//, "").replace(/:.*/, "");
  const isImage = kind.images.test(repository) || kind.program.test([Entrypoint ?? [], Cmd ?? []].flat().join(" "));
  return isImage && (own[0] === undefined || /^-|\.conf$/.test(own[0]));
}

function factsOf({ project, service: tested, configs }: StoreSearch, name: string, kind: ComposeStore): StoreService {
  const service = project.services[name] ?? {};
  const config = configs[name] ?? {};
  const clients = [tested, ...Object.keys(project.services)].map((one) => project.services[one] ?? {});
  const published = (service.ports ?? []).map((port) => String(port.published));
  const isHere = ({ hostname, port }: URL, client: Service): boolean => {
    if (hostNamesOf(project, name).includes(hostname)) return true;
    const isLocal =
      hostname === "host.docker.internal" || (LOOPBACK.test(hostname) && client.network_mode !== undefined);
    return isLocal && (published.length === 0 || published.includes(port || String(kind.defaultPort)));
  };
  const clientUrls = clients.flatMap((client) =>
    urlsIn(variablesOf(client))
      .filter(({ variable }) => !/test|shadow/i.test(variable))
      .flatMap(({ url }) => (kind.schemes.test(url.protocol.slice(0, -1)) && isHere(url, client) ? [url] : [])),
  );
  return {
    entrypoint: service.entrypoint ?? config.Entrypoint ?? [],
    command: service.command ?? (service.entrypoint ? [] : (config.Cmd ?? [])),
    env: { ...imageVariables(config), ...variablesOf(service) },
    clientUrls,
    clientEnv: variablesOf(clients[0] ?? {}),
  };
}

export const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\]|0\.0\.0\.0)$/;

export function imageVariables({ Env }: ImageConfig): Variables {
  return Object.fromEntries((Env ?? []).map((line) => [line.replace(/=.*/s, ""), line.replace(/^[^=]*=/, "")]));
}

/** The URLs in the variables, with driver names such as `jdbc:` and `+asyncpg` removed. */
export function urlsIn(variables: Variables): readonly { readonly variable: string; readonly url: URL }[] {
  return Object.entries(variables).flatMap(([variable, value]) => {
    const text = value.replace(/^(jdbc|r2dbc):/, "").replace(/^(\w+)\+\w+:/, "$1:");
    return text.includes("://") && URL.canParse(text) ? [{ variable, url: new URL(text) }] : [];
  });
}

/** Whether `client` depends on the other service, or names it as a host in a variable. */
export function uses(project: Project, client: string, name: string): boolean {
  const service = project.services[client] ?? {};
  const words = Object.values(variablesOf(service)).flatMap((text) =>
    text.replace(/^[\w+:]+:\/\//, "").split(/[^\w.-]+/),
  );
  return service.depends_on?.[name] !== undefined || hostNamesOf(project, name).some((host) => words.includes(host));
}
