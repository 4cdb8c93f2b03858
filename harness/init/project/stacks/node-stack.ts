/** Detects a Node.js project (Express, Fastify, NestJS, and others), and its migrations with Prisma or a script. */

import { isMap, parseJson } from "../../../core/json.ts";
import { ranked } from "../../../http/samples/sample.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { DRIZZLE_JOURNAL } from "../../../service/start/migration-files.ts";
import { schemaScript } from "../databases/sql-files.ts";
import { nodeCommands, withDeployedStart } from "../documented-commands.ts";
import { hasFixedRedis, NODE_REDIS_FILES } from "../settings/hooks.ts";
import { rateLimitHook } from "../settings/rate-limiters.ts";
import { compiledStart } from "./compiled-start.ts";
import { isBuildStep, onlyPrints, withoutSecrets } from "./package-scripts.ts";
import { chained, isInstalled, onFreePort, type Stack } from "./stack.ts";
import { usesPrisma, withoutIdleDrivers } from "./used-packages.ts";
import { installedProgram, programPath, workspaceOf } from "./workspace.ts";

type Scripts = Readonly<Record<string, string>>;

const FRAMEWORKS = { "@nestjs/core": "NestJS", fastify: "Fastify", express: "Express", koa: "Koa", hono: "Hono" };
const MANAGERS = [
  ["pnpm-lock.yaml", "pnpm install"],
  ["yarn.lock", "yarn install"],
  ["package-lock.json", "npm ci"],
] as const;
const NODE_SOURCE = /\.[cm]?[jt]s$/;
const START_SCRIPTS = ["start:prod", "start", "serve", "dev"];
/**
 * Matches a command that only runs a file. Excludes commands that name an env file, because `start.env` would have to
 * override its values.
 */
const RUNS_FILE = /^(?!.*env)(node|[./]*node_modules\/\.bin\/\S+) /;
const MIGRATES = /migrat|db[ :]push/;
const MIGRATION_SCRIPT =
  /^(\w+:|db[-_])?(migrat(e|ions?)([:-](deploy|run|up|latest|apply|db|dev|local))?|run-migrations|db:(push|setup|init))$/;
const WORKER_SCRIPT =
  /^(?:start:)?((?:[a-z]+[:-])?(?<!(?:dev|test|build|watch|docker|debug|lint)[:-])(?:worker|consumer|relay)|jobs|queue)s?(?::(?:prod|start))?$/;
/** The variables that `pg` reads if it gets no arguments. */
const OF_THE_DRIVER = Object.fromEntries(
  ["host", "port", "user", "password", "database"].map((part) => [`PG${part.toUpperCase()}`, `\${postgres.${part}}`]),
);

/** Matches code that selects its settings by `NODE_ENV` without a default. */
const NEEDS_MODE =
  /\[process\.env\.NODE_ENV\]|process\.env\.NODE_ENV\.\w|\b(env|environment) = process\.env\.NODE_ENV;?$/;
const FRONT_END =
  /\b(react-scripts|react-native|craco|vite|ng|expo|vue-cli-service|webpack|parcel|gatsby|docusaurus|electron)\b/;
/** Matches a command such as `strapi start`, which runs the output of `strapi build`. */
const STARTS_BUILD = /^(\S+) start\b/;

/**
 * `isLastResort` is true if no other service was found. A `start` script is then enough, because the server may be
 * inside a dependency.
 */
export function nodeStack(files: ProjectFiles, isLastResort = false): Stack | null {
  const manifest = parseJson(files.text("package.json"));
  const { scripts: listed, main, type, dependencies, devDependencies, workspaces } = isMap(manifest) ? manifest : {};
  const scripts = withDeployedStart((isMap(listed) ? listed : {}) as Scripts, files);
  const packages = Object.keys(Object.assign({}, dependencies, devDependencies));
  const [, framework] = Object.entries(FRAMEWORKS).find(([name]) => packages.includes(name)) ?? [];
  const isPackaged = isLastResort && "start" in scripts && !FRONT_END.test(`${scripts["start"]}`);
  const isServer =
    framework !== undefined ||
    isPackaged ||
    (workspaces === undefined && files.find(/createServer\(|\.listen\(/, NODE_SOURCE));
  const entry = entryOf(files, String(main), ["server", "index", "app", "main"]);
  const script =
    START_SCRIPTS.find((name) => name in scripts) ??
    (entry === undefined
      ? Object.keys(scripts).find((name) => /server\.[cm]?[jt]s$/.test(scripts[name] ?? ""))
      : undefined);
  if (!isServer || (script ?? entry) === undefined) return null;
  const stepsOf = (name?: string): readonly string[] => (name ? scriptSteps(files, scripts, packages, name) : []);
  const steps = script === undefined ? [`node ${entry}`] : stepsOf(script);
  // Drops `--env-file` if its file is missing, because Node.js would exit.
  const scripted = onFreePort(steps.at(-1) ?? "")
    .replace(/ --env-file[= ](\S+)/, (all, path) => (files.has(path) ? all : ""))
    .replace(/^node dist\/main(\.js)?$/, (all) =>
      hasCodeBesideSrc(files) ? "node $(ls dist/main.js dist/src/main.js 2>/dev/null | head -1)" : all,
    );
  const command = compiledStart(scripted, stepsOf("build"), files) ?? scripted;
  const [, program] = STARTS_BUILD.exec(command) ?? [];
  const needsBuild =
    command !== scripted ||
    /\b(dist|build|out\/|lib\/|next start)|^node \.$/.test(command) ||
    stepsOf("build").some((step) => step.startsWith(`${program} build`));
  const before = [...(needsBuild ? stepsOf("build") : []), ...steps.slice(0, -1)];
  const others = before.filter((step) => !MIGRATES.test(step) && !/seed|prisma generate/.test(step));
  // Put only build steps into `install`, because it gets no database.
  const builds = others.filter((step) => isBuildStep(step) || stepsOf("build").includes(step));
  const prisma = usesPrisma(files, scripts) ? files.sources.filter(({ path }) => path.endsWith(".prisma")) : [];
  const migration =
    prisma.length > 0
      ? `npx prisma ${files.paths.some((path) => path.endsWith("/migration.sql")) ? "migrate deploy" : "db push"}`
      : chained(...before.filter((step) => MIGRATES.test(step))) || otherMigration(files, scripts, packages);
  const seed = ["db:seed", "seed", "prisma:seed", "seed:run", "seed:dev", "knex:seed"].find(
    (name) => !onlyPrints(scripts[name] ?? ""),
  );
  const hasPrismaSeed =
    prisma.length > 0 && /\bseed"?: *["']/.test(files.text("package.json") + files.text("prisma.config.ts"));
  const [, provider = ""] = /datasource[^}]*provider\s*=\s*"(\w+)"/.exec(prisma.map(({ text }) => text).join()) ?? [];
  const limits = rateLimitHook(packages, type === "module");
  const hooks = {
    ...(hasFixedRedis(files, packages.join(" ")) && NODE_REDIS_FILES),
    ...(limits !== null && { "rate-limit.cjs": limits }),
  };
  const preloads = Object.keys(hooks).map((name) => `--require \${files}/${name}`);
  return {
    title: `${framework ?? "Node.js"}${prisma.length > 0 ? " with Prisma" : ""}`,
    isPlainNode: framework === undefined && prisma.length === 0,
    install: chained(
      packages.length > 0 && `test -d node_modules || ${installOf(files)}`,
      prisma.length > 0 && "npx prisma generate",
      ...builds,
    ),
    preparation: chained(...others.filter((step) => !builds.includes(step))),
    migrate: migration,
    seed: seed ? `npm run ${seed}` : hasPrismaSeed ? "npx prisma db seed" : undefined,
    command,
    otherCommands: [
      ...new Set([
        ...[...START_SCRIPTS, "start:dev"].map((name) => onFreePort(stepsOf(name).at(-1) ?? "")),
        ...nodeCommands(files),
      ]),
    ].filter((other) => other !== command && RUNS_FILE.test(other)),
    workers: workersOf(files, scripts, stepsOf),
    env: {
      ...(preloads.length > 0 && { NODE_OPTIONS: preloads.join(" ") }),
      ...(files.find(NEEDS_MODE) && { NODE_ENV: "development" }),
      // Stops Prisma from checking for a newer release.
      ...(prisma.length > 0 && { CHECKPOINT_DISABLE: "1" }),
      ...(files.find(/new (pg\.)?(Pool|Client)\(\)/) && packages.includes("pg") && OF_THE_DRIVER),
    },
    ...(preloads.length > 0 && { files: hooks }),
    libraries:
      provider === ""
        ? JSON.stringify(manifest === undefined ? packagesAbove(files) : withoutIdleDrivers(files, packages))
        : `${provider} ${packages.filter((one) => !/^pg$/.test(one))}`,
    urlOf: (kind) => (kind === "sqlite" && prisma.length > 0 ? "file:${scratch}/app.db" : undefined),
    local: (line) => localStep(files, packages, line),
  };
}

/** The dependencies in the parent folder's package.json, for a folder that has no package.json. */
function packagesAbove(files: ProjectFiles): readonly string[] {
  const manifest = parseJson(files.text("../package.json"));
  return isMap(manifest) && isMap(manifest["dependencies"]) ? Object.keys(manifest["dependencies"]) : [];
}

/** A workspace installs all dependencies at its root, so a single package may have no `node_modules` afterwards. */
function installOf(files: ProjectFiles): string {
  const root = workspaceOf(files);
  const [, found] =
    MANAGERS.find(([lock]) => files.has(`${root ?? "."}/${lock}`)) ??
    MANAGERS.slice(0, 2).find(([lock]) => files.has(`../../${lock}`)) ??
    [];
  const plain = found ?? "npm install --no-package-lock";
  const command = found === undefined || isInstalled(plain.replace(/ .*/, "")) ? plain : `npx --yes ${plain}`;
  return root === undefined ? command : `test -d ${root}/node_modules || (cd ${root}; ${command})`;
}

/**
 * With code outside src/, the compiler writes src/main.ts to dist/src/main.js, unless its settings exclude that code.
 */
function hasCodeBesideSrc({ sources }: ProjectFiles): boolean {
  return sources.some(({ path }) => path.endsWith(".ts") && !path.startsWith("src/"));
}

function entryOf(files: ProjectFiles, main: string, names: readonly string[]): string | undefined {
  const paths = names.flatMap((name) =>
    ["", "src/"].flatMap((folder) => ["js", "mjs", "cjs"].map((ending) => `${folder}${name}.${ending}`)),
  );
  return [main, ...paths].find((path) => path !== "" && files.has(path));
}

/** Expands a script into its commands, so that the run's signals reach them directly and not through npm. */
function scriptSteps(files: ProjectFiles, scripts: Scripts, packages: readonly string[], name: string): string[] {
  const { [name]: script, ...others } = scripts;
  if (script === undefined) return [];
  if (/[|;$`]|(?<!&)&(?!&)|\bcd /.test(script)) return [`npm run ${name}`];
  const steps = script.split("&&").flatMap((step) => {
    const [, other = ""] = /^\s*(?:npm run|pnpm(?: run)?|yarn(?: run)?) ([\w:-]+)\s*$/.exec(step) ?? [];
    return other in others ? scriptSteps(files, others, packages, other) : localStep(files, packages, step);
  });
  // Keep `npm run` if the script contains a secret, so that the secret is not copied into the target file.
  if (steps.some((step) => withoutSecrets(step) !== step)) return [`npm run ${name}`];
  return [...scriptSteps(files, others, packages, `pre${name}`), ...steps];
}

/** Removes watch mode from a command, and also inline variables, which would override those of the target file. */
function localStep(files: ProjectFiles, packages: readonly string[], step: string): string {
  const plain = step
    .trim()
    .replace(/^(cross-env )?([A-Z_]+=("[^"]*"|\S*) +)*/, "")
    .replace(/^nodemon .*(?:--exec|-x) (?:\\?["'](.*?)\\?["']|(\S+))(.*)/, "$1$2$3")
    .replace(/^nodemon (?:.* )?(\S+\.ts)$/, "ts-node $1")
    .replace(/^nodemon (?:.* )?(\S+\.[cm]?js)$/, "node $1")
    .replace(/^(?:ts-node-dev|tsnd) (?:.*?( -r \S+))?.*?(\S+\.ts)$/, "node -r ts-node/register/transpile-only$1 $2")
    .replace(/^tsx watch /, "tsx ")
    .replace(/ --watch(?= |$)/, "");
  const [program = ""] = plain.split(" ");
  const isOfPackage =
    /^(tsc|nest|sequelize|babel|swc)$/.test(program) ||
    packages.some((one) => one.includes(program)) ||
    (/^\w/.test(program) && installedProgram(files, program) !== undefined);
  const isLocal = isOfPackage && !/^(node|npm|npx|cp|rm|sh)$/.test(program);
  return isLocal ? `${programPath(files, program)}${plain.slice(program.length)}` : plain;
}

function otherMigration(files: ProjectFiles, scripts: Scripts, packages: readonly string[]): string | undefined {
  const names = Object.keys(scripts).filter((name) => MIGRATION_SCRIPT.test(name) && !onlyPrints(scripts[name] ?? ""));
  // Skips scripts that start a container or name a server, because they work on the developer's database.
  const [script] = ranked(
    names.filter((name) => !/docker|psql|mysql /.test(scripts[name] ?? "")),
    // Rank scripts such as `db push` last. They build the tables from the ORM's models, and so may add constraints that
    // the migrations do not create in production.
    (name) =>
      4 * Number(/\bpush\b/.test(`${name} ${scripts[name]}`)) -
      2 * Number(/migrat/.test(name)) -
      Number(/(deploy|run|up|latest|apply)$/.test(name)),
  );
  if (script !== undefined) return `npm run ${script}${/node-pg-migrate$/.test(scripts[script] ?? "") ? " up" : ""}`;
  const file = files.paths.find((path) => /^([\w-]+\/){0,2}migrate\.[cm]?js$/.test(path));
  if (file !== undefined && !files.find(/["'][./\w]*\/migrate(\.\w+)?["']/)) return `node ${file}`;
  const isDocumented = packages.includes("sequelize") && /sequelize(-cli)? db:migrate/.test(files.text("README.md"));
  if (packages.includes("sequelize-cli") || isDocumented) return "npx sequelize-cli db:migrate";
  if (files.paths.some((path) => /^knexfile\./.test(path))) return "npx knex migrate:latest";
  if (files.paths.some((path) => /^drizzle\.config\./.test(path)))
    return `npx drizzle-kit ${files.paths.some((path) => path.endsWith(DRIZZLE_JOURNAL)) ? "migrate" : "push"}`;
  const { path } = schemaScript(files, /\.[cm]?[jt]s$/) ?? {};
  const own = path && Object.keys(scripts).find((name) => scripts[name]?.includes(path));
  // A server or a worker that creates its tables never exits.
  if (own && (WORKER_SCRIPT.test(own) || /^(start|dev|serve)\b/.test(own))) return undefined;
  return own ? `npm run ${own}` : path?.endsWith("js") ? `node ${path}` : undefined;
}

function workersOf(files: ProjectFiles, scripts: Scripts, stepsOf: (name: string) => readonly string[]): Scripts {
  const named = Object.keys(scripts).flatMap((script) => {
    const [, name] = WORKER_SCRIPT.exec(script) ?? [];
    return name === undefined ? [] : [[name.replaceAll(":", "-"), stepsOf(script).at(-1) ?? ""]];
  });
  if (named.length > 0) return Object.fromEntries(named);
  const file = entryOf(files, "", ["worker"]);
  // A worker file that the service imports needs no separate process.
  return file === undefined || files.find(/["'][./\w]*\/worker(\.\w+)?["']/) ? {} : { worker: `node ${file}` };
}
