/** Finds the service in a folder, and proposes how to start it. Nothing is run here. */

import { join, relative, resolve } from "node:path";
import { namesIn } from "../../core/placeholder.ts";
import { ranked } from "../../http/samples/sample.ts";
import { isAside, ProjectFiles } from "../../service/source/project-files.ts";
import { portChanges } from "./databases/default-port.ts";
import { BROKER, KAFKA_ADDRESS, kafkaBroker } from "./databases/kafka-broker.ts";
import { MONGO, missingMongo, mongoServer, needsMongo } from "./databases/mongo-server.ts";
import { scratchCopy } from "./databases/scratch-copy.ts";
import { sqlMigration, sqlSeed } from "./databases/sql-files.ts";
import { kindIn } from "./databases/store-variables.ts";
import { makefileStack, scriptedMigration } from "./makefile.ts";
import { processesOf } from "./processes.ts";
import { type Assignment, envAssignments, isKept } from "./settings/env-files.ts";
import { emptyAddresses, optionalAddresses, optionalKeys } from "./settings/optional-features.ts";
import { withEmptyOutsideKeys } from "./settings/outside-keys.ts";
import { readVariables } from "./settings/read-variables.ts";
import { hasStripeKey, type Variable, variablesFor } from "./settings/variables.ts";
import { goStack } from "./stacks/go-stack.ts";
import { nodeStack } from "./stacks/node-stack.ts";
import { withDownloads } from "./stacks/npx-downloads.ts";
import { scriptsRunBy } from "./stacks/package-scripts.ts";
import { pythonStack } from "./stacks/python-stack.ts";
import { springAssignments } from "./stacks/spring-settings.ts";
import { springStack } from "./stacks/spring-stack.ts";
import { chained, onFreePort, type Stack, type StackFinder, sqlKindOf } from "./stacks/stack.ts";

export interface Project {
  readonly files: ProjectFiles;
  /** Null if `init` does not recognise the kind of project. */
  readonly stack: Stack | null;
}

export interface ProjectStart {
  /** The `start` section of the target file, except for `env`. */
  readonly steps: Readonly<Record<string, unknown>>;
  readonly variables: readonly Variable[];
  /** Variables that stay out of the target file, because each would enable an optional feature. */
  readonly optional?: readonly Variable[];
  readonly usesStripe: boolean;
  /** The assignments in the project's env files whose values must never appear in any output. */
  readonly hidden: readonly Assignment[];
  /** Why the service cannot start. */
  readonly problem?: string | undefined;
}

/**
 * Node.js comes after the other stacks, because a package.json beside another project usually belongs to its front end.
 */
const FINDERS: readonly StackFinder[] = [springStack, goStack, pythonStack, nodeStack, procfileStack];
const MANIFESTS =
  /^(package\.json|requirements\.txt|pyproject\.toml|manage\.py|go\.mod|pom\.xml|build\.gradle(\.kts)?)$/;
const LOADER = /dotenv|--env-file|@nestjs\/config|pydantic.settings|django-environ|decouple|viper|fastify-cli/i;
/** Extensions that Idemproof's own PostgreSQL lacks. */
const EXTENSION =
  /(?:create extension(?: if not exists)?\W+|\b(?=pgvector))(?:pg)?(vector|postgis|pg_cron|timescaledb|pg_partman)\b/i;

const LEADS_TO_SQL = /\$\{(postgres|mysql|scratch\}\/app\b)/;

export function projectAt(directory: string): Project {
  const files = new ProjectFiles(directory);
  for (const finder of FINDERS) {
    const stack = finder(files);
    if (stack !== null) return { files, stack };
  }
  return { files, stack: null };
}

/** The service in this folder, or else the services up to two levels below it, most likely first. */
export function projectsIn(directory: string): readonly Project[] {
  const top = projectAt(directory);
  const below = top.files.paths
    .filter((path) => /^([^/]+\/){1,2}[^/]+$/.test(path) && MANIFESTS.test(path.replace(/.*\//, "")))
    .map((path) => join(path, ".."));
  // If the top folder looks like the root of a monorepo, search its packages first. The root's files do not start them.
  const isHolder = top.stack?.isPlainNode && below.length > 0;
  if (top.stack !== null && !isHolder) return [top];
  const projects = ranked(
    [...new Set(below)],
    (folder) => 2 * Number(isAside(folder)) - Number(/api|backend|server|service/.test(folder)),
  )
    .map((folder) => projectAt(join(directory, folder)))
    .concat(top);
  const known = projects.filter(({ stack }) => stack !== null);
  const packaged = known.length === 0 ? (nodeStack(top.files, true) ?? makefileStack(top.files)) : null;
  return packaged === null ? known : [{ files: top.files, stack: packaged }];
}

function procfileStack(files: ProjectFiles): Stack | null {
  const { web } = processesOf(files);
  if (web === undefined || !files.has("Procfile")) return null;
  return { title: "a Procfile", command: onFreePort(web), libraries: "" };
}

/**
 * Proposes how to start the project. `envFiles` are the paths from `--env-file`, `given` names the variables that the
 * user has set, and `ownCommand` is the value of `--start`.
 */
export function startOf(
  { files }: Project,
  stack: Stack,
  envFiles: readonly string[],
  given: readonly string[] = [],
  ownCommand?: string,
): ProjectStart {
  const processes = processesOf(files);
  const local = stack.local ?? ((command: string) => command);
  const others = Object.entries(stack.local || stack.libraries === "" ? processes.workers : {});
  const workers =
    others.length > 0 ? others.map(([name, one]) => [name, local(one)]) : Object.entries(stack.workers ?? {});
  const isSpring = stack.env?.["SERVER_PORT"] !== undefined;
  const schema =
    stack.migrate ??
    (processes.migrate && stack.local?.(processes.migrate)) ??
    scriptedMigration(files, stack.local) ??
    (isSpring ? undefined : sqlMigration(files, sqlKindOf(stack.libraries)));
  const hasMongo = needsMongo(stack.libraries);
  // Without a migration, the tables exist only after the service has started. MongoDB also starts only with the
  // replicas. In both cases, the data is loaded after the start.
  const isLate = schema === undefined || (hasMongo && sqlKindOf(stack.libraries) === null);
  const data = stack.seed ?? sqlSeed(files, sqlKindOf(stack.libraries), schema);
  const [prepare, seed] = isLate ? [undefined, chained(schema, data)] : [data, undefined];
  const migrate = chained(stack.preparation, !isLate && schema);
  const commands = withScripts(
    files,
    [ownCommand ?? stack.command, migrate, prepare, seed, ...workers.flat()].join("\n"),
  );
  const assignments = [
    ...envAssignments(files, pathsFrom(files, envFiles), commands),
    ...processes.assignments,
    ...springAssignments(files),
  ];
  const loads = LOADER.test(`${stack.libraries}${commands}`) && envFiles.length === 0;
  const reads = readVariables(files);
  const known = variablesFor(reads, assignments, { ...stack, hasMongo }, loads);
  const all = [...known, ...requiredBeside(known, stack)];
  const addresses = optionalAddresses(all, reads, assignments, files);
  const optional = [
    ...addresses,
    ...emptyAddresses(withValues(stack.env, all), reads, assignments),
    ...optionalKeys(
      all.filter((one) => !addresses.includes(one)),
      assignments,
      files,
    ),
  ].filter(({ name }) => !stack.required?.some((one) => one.name === name));
  const found = all.filter((one) => !optional.includes(one));
  const ports = portChanges(files, stack, withValues(stack.env, found));
  const variables = withValues(ports.env, withEmptyOutsideKeys(found, files, stack.libraries));
  const isLed = LEADS_TO_SQL.test(JSON.stringify([variables, stack.files, stack.command]));
  // The user's own command gets no scratch copy, because its paths are relative to the project's folder.
  const copy = isLed || ownCommand !== undefined ? null : scratchCopy(files, stack.install);
  const ofKafka = variables.find(({ value }) => value === KAFKA_ADDRESS);
  const kafka = ofKafka && kafkaBroker(files);
  const running = (command = "") => chained(kafka?.started, copy?.entering, `exec ${command}`);
  const ofMongo = variables.filter(({ value }) => value.includes(MONGO.port)).map(({ name }) => name);
  const [mongo] = ofMongo.some((name) => given.includes(name)) ? [] : ofMongo;
  const mongod = mongo ? mongoServer(files) : undefined;
  const beside = [
    ...(kafka ? [[BROKER, kafka.command]] : []),
    ...(mongod ? [[MONGO.name, mongod.command]] : []),
    ...workers.map(([name, one]) => [name, running(one)]),
  ];
  const steps = withDownloads(files, {
    install: chained(stack.install, kafka?.install),
    migrate: chained(copy?.making, migrate),
    prepare: prepare && chained(copy?.entering, prepare),
    seed: chained(kafka?.joined, seed && copy?.entering, seed),
    command: ownCommand === undefined ? running(stack.command) : undefined,
    beside: beside.length === 0 ? undefined : Object.fromEntries(beside),
  });
  return {
    steps: {
      ...steps,
      ...(ownCommand !== undefined && { command: chained(kafka?.started, ownCommand) }),
      install: withoutStores(steps.install, variables, files),
      files: kafka || mongod?.files ? { ...ports.files, ...kafka?.files, ...mongod?.files } : ports.files,
    },
    variables,
    optional,
    usesStripe: /stripe/i.test(stack.libraries) || hasStripeKey(variables, files),
    hidden: hiddenIn(assignments),
    problem: ofKafka && !kafka ? missingKafka(ofKafka) : mongo && missingMongo(mongo),
  };
}

/**
 * For a service that the user's own commands start. Proposes only the variables that override values from its env
 * files.
 */
export function guardOf({ files, stack }: Project, commands: string, envFiles: readonly string[]): ProjectStart {
  const named = pathsFrom(files, envFiles);
  const all = withScripts(files, commands);
  const isOwn = ({ file, mayBeLoaded }: Assignment): boolean =>
    named.includes(file) || (mayBeLoaded && (!file.includes("/") || /^(\.\.|prisma|config|src)\//.test(file)));
  const assignments = envAssignments(files, named, all).filter(isOwn);
  const isNamed = (name: string): boolean => assignments.some((one) => one.name === name && named.includes(one.file));
  const drivers = stack ?? { libraries: "" };
  const variables = withEmptyOutsideKeys(
    variablesFor([], assignments, drivers, false),
    files,
    drivers.libraries,
  ).filter(({ name, replaces }) => replaces !== undefined || isNamed(name));
  return { steps: {}, variables, usesStripe: hasStripeKey(variables, files), hidden: hiddenIn(assignments) };
}

/** The SQLite files in the sample env files of a project whose stack `init` does not know. */
export function sampleDatabases({ files, stack }: Project): readonly Variable[] {
  const isSample = ({ mayBeLoaded, value }: Assignment) => !mayBeLoaded && kindIn(value) === "sqlite";
  return stack ? [] : variablesFor([], envAssignments(files, [], "").filter(isSample), { libraries: "" }, false);
}

export function requiredBeside(known: readonly Variable[], stack: Stack | null): readonly Variable[] {
  return (stack?.required ?? []).filter(({ name }) => !known.some((one) => one.name === name));
}

function hiddenIn(assignments: readonly Assignment[]): readonly Assignment[] {
  return assignments.filter((one) => one.mayBeLoaded && !isKept(one));
}

/** Returns a PostgreSQL extension that the project needs and Idemproof's server lacks, if there is one. */
export function missingExtension({ files, stack }: Project): string | undefined {
  const texts = files.paths
    .filter((path) => /\.sql$|migrations?\/|versions\//.test(path))
    .map((one) => files.text(one));
  return [stack?.libraries ?? "", ...texts].map((text) => EXTENSION.exec(text)?.[1]).find(Boolean);
}

function withValues(env: Stack["env"] = {}, found: readonly Variable[]): readonly Variable[] {
  const own = Object.entries(env).map(([name, value]) => ({ name, value }));
  return [...own, ...found.filter(({ name }) => !(name in env))];
}

function pathsFrom({ directory }: ProjectFiles, paths: readonly string[]): readonly string[] {
  return paths.map((path) => relative(directory, resolve(path)));
}

/** The commands, followed by the text of the scripts that they run. */
function withScripts(files: ProjectFiles, commands: string): string {
  const scripts = scriptsRunBy(files, commands).map(({ text }) => text);
  const shellFiles = (commands.match(/[\w./-]+\.sh\b/g) ?? []).map((path) => files.text(path));
  return [commands, ...scripts, ...shellFiles].join("\n");
}

/**
 * Gives `install` invalid database addresses. It runs before the stores exist, so its scripts would otherwise use the
 * addresses in an env file.
 */
function withoutStores(install: string | undefined, variables: readonly Variable[], files: ProjectFiles) {
  const runsCode = /prisma|npm run/.test(install ?? "") || /"(postinstall|prepare)"/.test(files.text("package.json"));
  const stores = variables.filter(({ value }) =>
    namesIn(value).some((name) => /^(postgres|mysql)(\.host)?$/.test(name)),
  );
  if (install === undefined || !runsCode || stores.length === 0) return install;
  return `export ${stores.map(({ name }) => `${name}=postgres://unset.invalid`).join(" ")}; ${install}`;
}

/**
 * The error message if Kafka cannot be started. Without a broker, a run would miss the consumers' effects and could
 * wrongly pass.
 */
function missingKafka({ name }: Variable): string {
  return `the service reads ${name}, and a run without Kafka would miss the effects of its consumers: install Maven and Java 17, with which init starts a broker. Or add broker: <a command that starts Kafka on the port \${sharedPort.kafka}> below start.beside`;
}
