/** Finds the `${name}` placeholders that `start` uses, and computes the values of ports and URL parts. */
import { unescape as decoded } from "node:querystring";
import { hostOf } from "../../core/host.ts";
import { namesIn, type URL_PARTS, withoutParts } from "../../core/placeholder.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { forwardUrl } from "../../model/target/target-dependencies.ts";
import { migrationOf, templatesOf } from "../../model/target/target-start.ts";
import { freePort } from "../network/port.ts";
import type { Names, TargetStart } from "./target-command.ts";

const DEFAULT_PORTS: Names = { postgres: "5432", mysql: "3306", redis: "6379", amqps: "5671", amqp: "5672" };

export function usedNames(start: TargetStart): ReadonlySet<string> {
  return withoutParts(namesByPart(start).flat());
}

/** Whether a command or a set of variables uses the store's user name without its password, or the reverse. */
export function hasHalfLogin(start: TargetStart, store: string): boolean {
  return namesByPart(start).some((names) => names.includes(`${store}.user`) !== names.includes(`${store}.password`));
}

function namesByPart(start: TargetStart): readonly (readonly string[])[] {
  const commands = [migrationOf(start)?.command, start.prepare, start.command, start.seed, start.baseline?.command];
  const maps = [start.beside, start.env, start.baseline?.env, start.redeploy?.env, templatesOf(start)];
  return [
    ...commands.map((text = "") => namesIn(text)),
    ...maps.map((map = {}) => Object.values(map).flatMap((text) => namesIn(text))),
  ];
}

/** A free port for each name of this kind, such as `port.admin`. */
export async function namedPorts(start: TargetStart, kind: "port" | "sharedPort"): Promise<Names> {
  const ports: Record<string, string> = {};
  for (const name of usedNames(start)) if (name.startsWith(`${kind}.`)) ports[name] = String(await freePort());
  return ports;
}

/** Fills in the port placeholders in each dependency's `forward` URL. */
export function withForwardPorts(file: TargetFile, ports: Names): TargetFile {
  if (file.dependencies === undefined) return file;
  const filled = Object.entries(file.dependencies).map(([name, one]) => [
    name,
    one.forward === undefined ? one : { ...one, forward: forwardUrl(one.forward, ports) },
  ]);
  return { ...file, dependencies: Object.fromEntries(filled) };
}

/**
 * Adds the parts of each URL, such as `${postgres.port}`. For a replica behind a store proxy, that is the proxy's port.
 */
export function withUrlParts(names: Names): Names {
  const parts = Object.entries(names)
    .filter(([, value]) => value.includes("://") && URL.canParse(value))
    .flatMap(([name, url]) => Object.entries(partsOf(new URL(url))).map(([part, value]) => [`${name}.${part}`, value]));
  return { ...Object.fromEntries(parts), ...names };
}

/** Query parameters override the URL's own host, port, user, and password, as in libpq. */
function partsOf(url: URL): Record<(typeof URL_PARTS)[number], string> {
  const { searchParams, protocol } = url;
  const [, defaultPort = ""] = Object.entries(DEFAULT_PORTS).find(([scheme]) => protocol.startsWith(scheme)) ?? [];
  return {
    host: searchParams.get("host") ?? decoded(hostOf(url)),
    port: searchParams.get("port") ?? (url.port || defaultPort),
    user: searchParams.get("user") ?? decoded(url.username),
    password: searchParams.get("password") ?? decoded(url.password),
    database: decoded(url.pathname.slice(1)) || (protocol.startsWith("redis") ? "0" : ""),
  };
}
