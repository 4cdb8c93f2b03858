/**
 * `init --compose`: proposes the service, its port, and its stores. It only reads the file, so it needs no container
 * engine.
 */
import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { Written } from "../../http/samples/sample.ts";
import { findStores } from "../../service/compose/find-stores.ts";
import { builderOf } from "../../service/compose/images.ts";
import { looksOneOff } from "../../service/compose/other-service.ts";
import {
  isAwaited,
  type Project,
  portsOf,
  readProject,
  type Service,
  variablesOf,
} from "../../service/compose/project.ts";
import { STORES } from "../../service/stores/list.ts";
import { type Variable, variablesFor } from "../project/settings/variables.ts";

export interface ComposeProposal {
  /** The `start` section of the target file. */
  readonly start: Written;
  readonly notes: readonly string[];
  readonly workers: readonly string[];
  /** The variables that point the service to the mocks for Stripe and mail. */
  readonly variables: readonly Variable[];
}

const API_NAME = /api|backend|server|app|web|service/;
const OTHER_NAME = /front|(^|[-_])ui$|client|worker|consumer|cron|scheduler|admin|docs|nginx|proxy|mock|test/;
/** The default ports of the Node.js, Java, Python, and Go debuggers, and of LiveReload. */
const DEBUG_PORTS = [9229, 5005, 5678, 2345, 35729];
const CHECKED_URL = /https?:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?(\/[\w./-]*)?/;

/** `given` are the compose files, `chosen` is `--service`, and `output` is the target file to write. */
export async function proposeCompose(
  given: readonly string[],
  chosen: string | undefined,
  output: string,
): Promise<ComposeProposal> {
  const files = withOverride(given);
  const project = await readProject({ file: files, ...(chosen !== undefined && { service: chosen }) }, process.cwd());
  const storesFor = (service: string) => findStores({ project, service, configs: {}, declared: {}, stores: STORES });
  const storeServices = (await storesFor("")).map(({ service }) => service);
  const [best, ...others] = candidatesIn(project, storeServices);
  const service = chosen ?? best;
  if (service === undefined) {
    const found = Object.keys(project.services).join(", ") || "no service";
    throw new Failure("usage", `--compose: found only ${found}, expected a service with an API: start it with --start`);
  }
  const definition = project.services[service] ?? {};
  const [, checkedPort, path] = CHECKED_URL.exec(definition.healthcheck?.test?.join(" ") ?? "") ?? [];
  const port = portOf(definition, Number(checkedPort));
  const paths = files.map((file) => relative(dirname(resolve(output)), resolve(file)));
  const stores = (await storesFor(service)).map((one) => `${one.service} (${one.title}, named ${one.name} here)`);
  const rest = Object.keys(project.services).filter((name) => name !== service && !storeServices.includes(name));
  const rivals = others.filter((name) => chosen === undefined && portsOf(project.services[name] ?? {}).length > 0);
  const assignments = Object.entries(variablesOf(definition)).map(([name, value]) => ({
    name,
    value,
    file: "the compose file",
    mayBeLoaded: true,
  }));
  return {
    workers: rest.filter((name) => /worker|consumer/.test(name)),
    variables: variablesFor([], assignments, { libraries: "" }, true).filter(({ value }) =>
      /^(sk_test|whsec)_|dependency\.(stripe|smtp)/.test(value),
    ),
    start: {
      compose: { file: paths.length === 1 ? paths[0] : paths, service, ...(port !== undefined && { port }) },
      ...(path !== undefined && { ready: `GET ${path}` }),
    },
    notes: [
      `service under test: ${service}, ${port === undefined ? "at the port that its image exposes" : `port ${port}`}`,
      ...(rivals.length === 0 ? [] : [`these services also have ports (choose with --service): ${rivals.join(", ")}`]),
      `stores: ${stores.join(", ") || "none found; name them in start.compose.stores"}`,
      ...(rest.length === 0 ? [] : [`also started (leave out with start.compose.without): ${rest.join(", ")}`]),
    ],
  };
}

/** Adds the override file, which `docker compose up` also merges. */
function withOverride(files: readonly string[]): string[] {
  const [only = "", second] = files;
  const [, stem] = /^((?:.*\/)?(?:docker-)?compose)\.ya?ml$/.exec(only) ?? [];
  const overrides = stem === undefined || second !== undefined ? [] : [`${stem}.override.yml`, `${stem}.override.yaml`];
  return [...files, ...overrides.filter((path) => existsSync(path)).slice(0, 1)];
}

/** The compose services that may be the service under test, most likely first. */
function candidatesIn(project: Project, stores: readonly string[]): readonly string[] {
  const score = (name: string): number => {
    const service = project.services[name] ?? {};
    const usesStore = Object.keys(service.depends_on ?? {}).some((other) => stores.includes(other));
    return (
      4 * Number(portsOf(service).length > 0) +
      3 * Number(builderOf(project, name) !== undefined) +
      2 * Number(API_NAME.test(name)) +
      Number(usesStore) -
      5 * Number(OTHER_NAME.test(name))
    );
  };
  return Object.keys(project.services)
    .filter((name) => !stores.includes(name) && !isAwaited(project, name) && !looksOneOff(project, name))
    .sort((one, other) => score(other) - score(one));
}

function portOf(service: Service, checked: number): number | undefined {
  const declared = portsOf(service).filter((port) => !DEBUG_PORTS.includes(port));
  const hints = [Number(variablesOf(service)["PORT"]), checked].filter((port) => port > 0);
  return hints.find((port) => declared.includes(port)) ?? declared[0] ?? hints[0];
}
