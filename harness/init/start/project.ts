/** Reads from the project's folder how the service starts, or which variables must override its env files. */

import { statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { namesIn } from "../../core/placeholder.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import { engine } from "../../service/containers/testcontainers.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { expectsNewVariables } from "../draft-marks.ts";
import type { InitOptions } from "../options.ts";
import type { PartialFile } from "../partial.ts";
import { BROKER } from "../project/databases/kafka-broker.ts";
import { MONGO } from "../project/databases/mongo-server.ts";
import { composeFileOf } from "../project/processes.ts";
import {
  guardOf,
  missingExtension,
  type Project,
  type ProjectStart,
  projectAt,
  projectsIn,
  requiredBeside,
  sampleDatabases,
  startOf,
} from "../project/project.ts";
import { partyOf } from "../project/settings/outside-keys.ts";
import { readVariables } from "../project/settings/read-variables.ts";
import { hasStripeKey, isProviderKey, type Variable, variablesFor } from "../project/settings/variables.ts";
import { sqlKindOf } from "../project/stacks/stack.ts";
import { byRoutes } from "../recorded.ts";
import { proposeCompose } from "./compose.ts";
import { withFoundStart } from "./given-command.ts";
import type { Service } from "./service.ts";

/**
 * Returns null if `init` starts no service. `maySearch` means that the user named none. `output` is the file to write.
 */
export async function serviceOf(
  options: InitOptions,
  partial: PartialFile | null,
  output: string,
  maySearch: boolean,
  writes: readonly Sample[] = [],
): Promise<Service | null> {
  const envFiles = options.envFile ?? [];
  const missing = envFiles.find((path) => !statSync(path, { throwIfNoEntry: false })?.isFile());
  if (missing !== undefined) throw new Failure("usage", `--env-file: found no file ${missing}`);
  if (options.compose !== undefined) return composed(options.compose, options, output);
  const own = partial?.value["start"] === undefined ? null : mapIn(partial.value, ["start"]);
  if (own === null && options.start === undefined) {
    const service = maySearch ? await found(options, output, writes) : null;
    return service && withChosenFeatures(service, options);
  }
  const project = projectAt(partial && own ? resolve(dirname(partial.path), String(own["directory"] ?? ".")) : ".");
  const { env: _, ...steps } = own ?? {};
  const commands = [options.start, options.migrate, options.prepare, ...(options.worker ?? []), ...textsIn(steps)].join(
    "\n",
  );
  const isComposed = own?.["compose"] !== undefined;
  const guard = isComposed ? { ...NOTHING, steps: {} } : guardOf(project, commands, envFiles);
  const stack = !isComposed && expectsNewVariables(partial?.text) ? project.stack : null;
  const ofStores = own === null ? [...sampleDatabases(project), ...redisVariables(project, guard, options)] : [];
  const known = [...guard.variables, ...ofStores];
  const required = own === null ? requiredBeside(known, project.stack) : [];
  const { variables } = stack === null ? { variables: [...known, ...required] } : startOf(project, stack, envFiles);
  const plain = {
    ...guard,
    variables,
    project,
    databaseUrl: project.stack?.urlOf?.("postgres"),
    workers: [],
    notes: [],
  };
  if (own !== null || options.start === undefined) return plain;
  return withChosenFeatures(withFoundStart(plain, options.start, options), options);
}

/**
 * Sets the variables of the optional features that `--dependency` names. Other optional variables stay unset, unless
 * the service fails without them.
 */
function withChosenFeatures(service: Service, { dependency = [], env = [] }: InitOptions): Service {
  const optional = (service.optional ?? []).filter(({ name }) => !env.some((line) => line.startsWith(`${name}=`)));
  const named = dependency.map((line) => line.replace(/=.*/s, ""));
  const mocked = optional.filter(({ value }) => namesIn(value).some((one) => named.includes(one.split(".")[1] ?? "")));
  // A provider that gets a mock also gets its key.
  const parties = [...mocked.map(({ name }) => name), ...env.filter((line) => line.includes("${dependency."))].map(
    partyOf,
  );
  const chosen = optional.filter(
    (one) => mocked.includes(one) || (isProviderKey(one.name) && parties.includes(partyOf(one.name))),
  );
  const withheld = optional.filter((one) => !chosen.includes(one));
  const [first] = withheld;
  const variables = [...service.variables, ...chosen];
  if (first === undefined) return { ...service, variables };
  const note = `init sets ${withheld.map(({ name }) => name).join(", ")} only if the service fails without a value. To test such a feature, add --env ${shellWord(`${first.name}=${first.value}`)}`;
  return { ...service, variables, withheld, notes: [...service.notes, note] };
}

/**
 * Sets the Redis variables in advance. Otherwise a Redis client waits forever for its default server, and logs little.
 */
function redisVariables({ files, stack }: Project, guard: ProjectStart, options: InitOptions): readonly Variable[] {
  if (JSON.stringify([options.start, options.env]).includes("${redis")) return [];
  return variablesFor(readVariables(files), [], stack ?? { libraries: "" }, false).filter(
    ({ name, value }) => value.includes("${redis") && !guard.variables.some((one) => one.name === name),
  );
}

const NOTHING = { variables: [], usesStripe: false, hidden: [] };

export function textsIn(value: unknown): readonly string[] {
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [String(value)];
}

async function found(options: InitOptions, output: string, writes: readonly Sample[]): Promise<Service | null> {
  const [project, ...others] = byRoutes(projectsIn("."), writes);
  const folder = project?.files.directory ?? ".";
  const compose = [".", folder].flatMap((one) => {
    const name = composeFileOf(new ProjectFiles(one));
    return name === undefined ? [] : join(one, name);
  })[0];
  // Prefer the project's compose file to a guessed start, if this machine has a container engine.
  const obstacle =
    compose === undefined
      ? null
      : await engine().then(
          () => null,
          (error: Error) => error.message,
        );
  if (compose !== undefined && obstacle === null)
    return { ...(await composed([compose], options, output)), title: compose };
  if (compose !== undefined && !project?.stack) {
    const advice = "To start the service without Docker, add --start '<command>'";
    throw new Failure("usage", `only ${compose} says how to start this project, and init ${obstacle}. ${advice}`);
  }
  if (!project?.stack) return null;
  const { stack } = project;
  const given = (options.env ?? []).map((line) => line.replace(/=.*/s, ""));
  const start = startOf(project, stack, options.envFile ?? [], given);
  const beside = Object.keys(mapIn(start.steps, ["beside"]));
  const directory = relative(dirname(resolve(output)), resolve(folder));
  const rivals = others.map(({ files }) => files.directory).filter((one) => one !== ".");
  return {
    ...start,
    steps: { ...start.steps, ...(directory !== "" && { directory }) },
    project,
    title: `${stack.title}${folder === "." ? "" : ` in ${folder}`}`,
    databaseUrl: sqlKindOf(stack.libraries) === "postgres" ? stack.urlOf?.("postgres") : undefined,
    workers: beside.filter((name) => name !== BROKER && name !== MONGO.name),
    notes: [
      ...(stack.notes ?? []),
      ...(beside.includes(MONGO.name) && start.problem === undefined ? [MONGO.note] : []),
      ...(obstacle === null ? [] : [`the service starts without ${compose}. To use that file: ${obstacle}`]),
      ...(rivals.length === 0 ? [] : [`other services, each for an init in its folder: ${rivals.join(", ")}`]),
    ],
    problem: start.problem ?? lackingExtension(project, options),
  };
}

function lackingExtension(project: Project, { database }: InitOptions): string | undefined {
  const extension = database === undefined ? missingExtension(project) : undefined;
  const fix = "add --database postgres://user@host with a server that has it";
  return extension && `the project needs the extension ${extension}, which Idemproof's PostgreSQL lacks: ${fix}`;
}

/**
 * Describes a service that starts from compose files. Its stack has its own stores and cannot reach other machines, so
 * only the Stripe and mail variables are replaced.
 */
async function composed(files: readonly string[], options: InitOptions, output: string): Promise<Service> {
  const { start, notes, workers, variables } = await proposeCompose(files, options.service, output);
  const project = projectsIn(".")[0] ?? projectAt(".");
  const named = guardOf(project, "", options.envFile ?? []).variables.filter(() => options.envFile !== undefined);
  const steps: Written = start;
  const usesStripe = hasStripeKey(variables, project.files);
  return { ...NOTHING, steps, variables: [...variables, ...named], usesStripe, project, workers, notes };
}
