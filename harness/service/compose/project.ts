/** The team's compose project, as `docker compose config` resolves it: merged, interpolated, and in the long syntax. */

import { execFile } from "node:child_process";
import { chmod, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { suggestion } from "../../core/nearest-name.ts";
import type { Variables } from "../../model/run/controls.ts";
import type { ComposeStart } from "../../model/target/target-compose.ts";
import { ownEnvironment } from "../process/reaper.ts";
import { configProblem } from "./config-problem.ts";
import { warnOfUnset } from "./unset-variables.ts";

export interface Mount {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly volume?: { readonly nocopy?: boolean };
}

/** A service of a compose file. This type lists only the keys that Idemproof reads. Other keys are passed through. */
export interface Service {
  readonly image?: string;
  readonly build?: { readonly context?: string; readonly [key: string]: unknown };
  readonly platform?: string;
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly ports?: readonly { readonly target: number; readonly published?: string | number }[];
  readonly expose?: readonly string[];
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  readonly network_mode?: string;
  readonly links?: readonly string[];
  readonly extra_hosts?: readonly string[] | Readonly<Record<string, string>>;
  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly healthcheck?: HealthCheck;
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: {
    readonly replicas?: number;
    readonly resources?: unknown;
    readonly restart_policy?: { readonly condition?: string };
  };
  readonly post_start?: readonly { readonly command: readonly string[]; readonly user?: string }[];
  readonly provider?: unknown;
  readonly init?: boolean;
}

/** A service's health check. Durations are strings such as `1m30s`. */
interface HealthCheck {
  readonly test?: readonly string[];
  readonly disable?: boolean;
  readonly interval?: string;
  readonly timeout?: string;
  readonly start_period?: string;
  readonly retries?: number;
}

type Files = Readonly<Record<string, { readonly environment?: string; readonly content?: string }>>;

export interface Project {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes?: Readonly<Record<string, { readonly driver_opts?: Variables } | null>>;
  readonly secrets?: Files;
  readonly configs?: Files;
}

type Source = Partial<Pick<ComposeStart, "file" | "envFile" | "profiles" | "service">>;

const CONFIG_MS = 60_000;
const CONFIG_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Reads the compose project, which works without a running Docker engine. Paths in `source` are relative to
 * `directory`.
 */
export async function readProject(source: Source, directory: string): Promise<Project> {
  const project = await resolved(source, directory);
  const { service, profiles = [] } = source;
  if (service === undefined || Object.hasOwn(project.services, service)) return project;
  // As with `docker compose up SERVICE`, naming a service activates its profile.
  const { services } = await resolved({ ...source, profiles: ["*"] }, directory);
  const [profile] = (services[service] as { profiles?: string[] } | undefined)?.profiles ?? [];
  if (profile !== undefined) return resolved({ ...source, profiles: [...profiles, profile] }, directory);
  const known = Object.keys(services);
  throw new Failure(
    "usage",
    `start.compose.service: found ${service}, expected one of ${known.join(", ")}${suggestion(service, known)}`,
  );
}

async function resolved(source: Source, directory: string): Promise<Project> {
  const text = await config(source, directory, ["--format", "json"]);
  const project = JSON.parse(text.replaceAll("$$", () => "$")) as Project;
  const { secrets = {}, configs = {}, services = {} } = project;
  if (![secrets, configs].flatMap(Object.values).some(({ environment }) => environment))
    return { ...project, services };
  const lines = (await config(source, directory, ["--environment"])).split("\n");
  const value = (name: string) =>
    process.env[name] ?? lines.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1);
  const withContent = (files: Files): Files =>
    Object.fromEntries(
      Object.entries(files).map(([name, file]) => [
        name,
        file.environment ? { content: value(file.environment) ?? "" } : file,
      ]),
    );
  return { ...project, secrets: withContent(secrets), configs: withContent(configs) };
}

function config({ file = [], envFile = [], profiles = [] }: Source, cwd: string, more: string[]): Promise<string> {
  const args = [
    ...[file].flat().flatMap((path) => ["--file", resolve(cwd, path)]),
    ...[envFile].flat().flatMap((path) => ["--env-file", resolve(cwd, path)]),
    ...profiles.flatMap((name) => ["--profile", name]),
  ];
  const options = { cwd, env: ownEnvironment(), timeout: CONFIG_MS, maxBuffer: CONFIG_BYTES_MAX };
  return new Promise((done, reject) => {
    execFile("docker", ["compose", ...args, "config", ...more], options, (error, stdout, stderr) => {
      if (error !== null)
        return reject(new Failure("usage", `start.compose: ${configProblem(error, stderr)}`, { cause: error }));
      warnOfUnset(stderr);
      done(stdout);
    });
  });
}

/** Serialises a project and escapes each `$`, so that Compose does not interpolate the values again. */
export function composeText(project: object): string {
  return JSON.stringify(project).replaceAll("$", () => "$$");
}

/**
 * Writes inline secrets or configs to files, because Compose supports inline content only if it starts the container
 * itself.
 */
export async function asFiles(entries: Files | undefined, kind: string, directory: string): Promise<object> {
  const files: Record<string, object> = { ...entries };
  for (const [index, [name, { content }]] of Object.entries(entries ?? {}).entries()) {
    if (content === undefined) continue;
    const file = join(directory, `${kind}-${index}`);
    await writeFile(file, content);
    await chmod(file, 0o444);
    files[name] = { file };
  }
  return files;
}

/** The service's environment variables, without those whose value is null. */
export function variablesOf({ environment = {} }: Service): Variables {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, text]) => (text === null ? [] : [[name, text]])),
  );
}

/** The ports in the container that the file publishes or exposes. */
export function portsOf({ ports = [], expose = [] }: Service): readonly number[] {
  const all = [...ports.map(({ target }) => target), ...expose.map((text) => Number.parseInt(text, 10))];
  return [...new Set(all.filter((port) => port > 0))];
}

/** Every host name by which other services reach this one. */
export function hostNamesOf(project: Project, name: string): readonly string[] {
  const { container_name = `${project.name}-${name}-1`, hostname, networks = {} } = project.services[name] ?? {};
  const aliases = Object.values(networks).flatMap((network) => network?.aliases ?? []);
  const links = Object.values(project.services).flatMap(({ links = [] }) => links.map((link) => link.split(":")));
  const linked = links.flatMap(([to, alias]) => (to === name && alias ? [alias] : []));
  return [...new Set([name, container_name, ...(hostname ? [hostname] : []), ...aliases, ...linked])];
}

export function isAwaited({ services }: Project, name: string): boolean {
  return Object.values(services).some((one) => one.depends_on?.[name]?.condition === "service_completed_successfully");
}
