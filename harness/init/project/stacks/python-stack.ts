/** Detects a Python project (Django, FastAPI, Flask, or a script), its Django or Alembic migrations, and Celery. */

import { basename, dirname, join, relative } from "node:path";
import { ranked } from "../../../http/samples/sample.ts";
import { isAside, type ProjectFiles, type SourceFile } from "../../../service/source/project-files.ts";
import { schemaScript } from "../databases/sql-files.ts";
import { pythonCommands, pythonWorkers } from "../documented-commands.ts";
import { scheduledScriptsIn } from "../scheduled-jobs.ts";
import { hasFixedRedis, PYTHON_REDIS_FILES } from "../settings/hooks.ts";
import { djangoSettings } from "./django-settings.ts";
import { flaskCommand, flaskMigration } from "./flask-setup.ts";
import { environmentOf, inEnvironment, installedPackages } from "./python-environment.ts";
import { gunicornCommand, productionCommand } from "./python-servers.ts";
import { type SqlKind, type Stack, sqlKindOf, urlWith } from "./stack.ts";

const REQUIREMENTS = /^requirements(\.txt|[/_-](base|prod\w*|dev\w*|local)\.txt)$/;
/**
 * The SQLAlchemy dialect and drivers for each database. SQLAlchemy picks the driver from the URL scheme, and rejects
 * `postgres://`.
 */
const SCHEMES = {
  postgres: ["postgresql", ["asyncpg", "psycopg2", "psycopg", "pg8000"]],
  mysql: ["mysql", ["aiomysql", "asyncmy", "pymysql"]],
  sqlite: ["sqlite", ["aiosqlite"]],
} as const;
const FRAMEWORKS = "FastAPI|Starlette|Flask";
const SUBCLASS = new RegExp(`^class (\\w+)\\((?:\\w+\\.)?(${FRAMEWORKS})\\)`);
const MADE = creationOf(FRAMEWORKS);
const ENTRY_POINT = /(^|\/)([aw]sgi|main|app|server)\.py$/;

type Server = Pick<Stack, "title" | "command" | "migrate" | "seed" | "env" | "files"> & {
  /** The folder from which the application's modules are imported. */
  readonly root: string;
  /** The WSGI application to pass to gunicorn. Set if `command` starts a development server. */
  readonly wsgi?: string;
};

export function pythonStack(files: ProjectFiles): Stack | null {
  // Assume that a file such as `requirements-dev.txt` lists only development tools, unless it includes another file.
  const hasOnlyTools = (path: string) => /dev|local/.test(path) && !/^(-r|--requirement)\b/m.test(files.text(path));
  const own = files.paths
    .filter((path) => REQUIREMENTS.test(path))
    .sort((one, other) => Number(hasOnlyTools(one)) - Number(hasOnlyTools(other)));
  const isAlone = own.length > 0 || ["package.json", "pyproject.toml"].some((one) => files.has(one));
  const requirements = isAlone ? own : ["../requirements.txt"].filter((one) => files.has(one));
  const listed = [...requirements, "pyproject.toml", "Pipfile", "setup.py"].map((one) => files.text(one)).join("\n");
  const libraries = `${listed}${files.find(/^(import|from) (\w+, *)*sqlite3\b/) ? "\nsqlite" : ""}`;
  const commands = pythonCommands(files, listed.toLowerCase());
  // If the folder also holds another kind of project, a documented Python command may only serve its documentation.
  const hasRival = files.paths.some((path) => /(^|\/)(package\.json|go\.mod|pom\.xml|mkdocs\.yml)$/.test(path));
  const documented: Server | null =
    commands[0] === undefined || hasRival ? null : { title: "Python", command: commands[0], root: "." };
  const found = djangoOf(files, libraries) ?? applicationOf(files) ?? scriptOf(files) ?? documented;
  const isDeclared = own.length > 0 || listed.trim() !== "" || files.has("manage.py");
  // If a subfolder has a package list, that subfolder is the project.
  const hasOtherList = files.paths.some((path) =>
    /(^|\/)(package\.json|requirements\.txt|pyproject\.toml)$/.test(path),
  );
  if (found === null || (!isDeclared && (hasOtherList || applicationOf(files) === null))) return null;
  const { root, wsgi, ...server } = found;
  const command =
    productionCommand(files, listed, root) ??
    (wsgi !== undefined && /gunicorn/i.test(listed) ? gunicornCommand(wsgi, files) : server.command);
  const lacksServer = server.command.startsWith("uvicorn") && !/uvicorn|fastapi\W.*(standard|all)/i.test(listed);
  const { install, bin } = environmentOf(files, requirements[0], lacksServer ? "uvicorn" : "");
  const local = (one: string): string => inEnvironment(bin, one);
  // Only two alternative commands are tried, so skip the documented line from which `command` was derived.
  const isSameServer = (one: string): boolean =>
    ![command, one].includes(server.command) && one.split(" ")[0] === command.split(" ")[0];
  const alembic = files.paths.find((path) => basename(path) === "alembic.ini");
  const running = (one?: SourceFile): string | undefined =>
    one && `python3 -m ${moduleOf(one, one.path.startsWith(`${root}/`) ? root : ".")}`;
  // Scheduled programs do not count as migrations, although they may create the tables before their work.
  const scheduled = scheduledScriptsIn(files);
  const script = (name: RegExp, work?: RegExp): string | undefined => {
    const isIt = ({ path, text }: SourceFile): boolean =>
      name.test(basename(path)) ||
      (work?.test(/^if __name__.*([\s\S]*)/m.exec(text)?.[1] ?? "") === true && !MADE.test(text));
    const one = files.sources.find(
      (source) =>
        source.path.endsWith(".py") &&
        !/management\/|versions\//.test(source.path) &&
        !scheduled.includes(source.path) &&
        !server.command.split(" ").includes(source.path) &&
        isIt(source) &&
        /^(if __name__|\w[\w.]*\()/m.test(source.text),
    );
    return running(one);
  };
  const ofFlask = wsgi && flaskMigration(files, wsgi);
  const migrate =
    server.migrate ??
    (alembic
      ? (ofFlask ?? alembicOf(files, alembic))
      : (declaredMigration(files) ??
        script(/^(migrate|(init|create|setup)_(db|tables))\.py$/, /schema|create_all|migrat|init_db/i) ??
        running(schemaScript(files, /\.py$/)) ??
        ofFlask));
  const seed = server.seed ?? script(/^seed\w*\.py$/);
  const celery = files.find(/^(\w+)\s*=\s*(celery\.)?Celery\(/);
  const broker = /redis/i.test(libraries) ? "${redis}" : "${amqp}";
  const hooks = { ...server.files, ...(hasFixedRedis(files, libraries) && PYTHON_REDIS_FILES) };
  const hasHooks = Object.keys(hooks).length > 0;
  const paths = [...(hasHooks ? ["${files}"] : []), ...(root === "." ? [] : [root])];
  const usable = isDeclared && !/^-r /m.test(listed) ? libraries : `${libraries}\n${installedPackages(files)}`;
  return {
    ...server,
    title: `${server.title}${alembic === undefined ? "" : " with Alembic"}`,
    install,
    migrate: migrate && local(migrate),
    seed: seed && local(seed),
    command: local(command),
    otherCommands: [...new Set([server.command, ...commands])]
      .filter((one) => one !== command && !isSameServer(one))
      .map(local),
    workers: celery
      ? { worker: local(`celery -A ${moduleOf(celery, root)} worker --concurrency 2`) }
      : Object.fromEntries(
          pythonWorkers(files).flatMap(([name, one]) => (one === server.command ? [] : [[name, local(one)]])),
        ),
    env: {
      ...server.env,
      ...(/slowapi/i.test(libraries) && { RATELIMIT_ENABLED: "false" }),
      // Otherwise pipenv would let .env override the variables of the run.
      ...(bin.startsWith("pipenv") && { PIPENV_DONT_LOAD_ENV: "1" }),
      ...(paths.length > 0 && { PYTHONPATH: paths.join(":") }),
      // Celery prefers these variables to its settings in the code.
      ...(celery && files.find(/broker\w*\s*=\s*["'](redis|amqp)/i) && { CELERY_BROKER_URL: broker }),
      ...(celery && files.find(/backend\s*=\s*["']redis/i) && { CELERY_RESULT_BACKEND: "${redis}" }),
    },
    ...(hasHooks && { files: hooks }),
    libraries,
    urlOf: (kind) => (/sqlalchemy|sqlmodel|alembic/i.test(usable) ? alchemyUrl(files, usable, kind) : undefined),
    local,
  };
}

/** Finds a migration among the scripts of pyproject.toml, such as `migrate = "app.main:migrate"`. */
function declaredMigration(files: ProjectFiles): string | undefined {
  const [, module, name] = /^(?:db[-_])?migrate *= *["']([\w.]+):(\w+)["']/m.exec(files.text("pyproject.toml")) ?? [];
  return module && `python3 -c 'from ${module} import ${name}; ${name}()'`;
}

function moduleOf({ path }: SourceFile, root: string): string {
  return relative(root, path)
    .replace(/(\/__init__)?\.py$/, "")
    .replaceAll("/", ".");
}

/** Finds a file's import root: the parent folder in which most of its imports resolve. */
function rootOf(files: ProjectFiles, { path, text }: SourceFile): string {
  const imported = [...text.matchAll(/^(?:from|import) (\w+)/gm)].map(([, name]) => `${name}`);
  const folders = path.split("/").map((_, index, all) => all.slice(0, index).join("/") || ".");
  const [root = "."] = ranked(
    folders,
    (one) => -imported.filter((name) => files.has(join(one, name)) || files.has(join(one, `${name}.py`))).length,
  );
  return root === "." && path.startsWith("src/") && !files.find(/^(from|import) src\b/) && /^src\/.*\//.test(path)
    ? "src"
    : root;
}

/** Matches a line such as `app = Flask(`. `classes` holds the names of the classes, separated by `|`. */
function creationOf(classes: string): RegExp {
  return new RegExp(`^([ \\t]*)(\\w+)(?::[^=\\n]+)?\\s*=\\s*(?:\\w+\\.)?(${classes})\\(`, "m");
}

function applicationOf(files: ProjectFiles): Server | null {
  const [, subclass, parent = ""] = files.find(SUBCLASS)?.match ?? [];
  const creation = subclass === undefined ? MADE : creationOf(`${FRAMEWORKS}|${subclass}`);
  const [made] = ranked(
    files.sources.filter(({ path, text }) => path.endsWith(".py") && creation.test(text)),
    ({ path }) => 2 * Number(isAside(path)) - Number(/(main|app|server|api|__init__)\.py$/.test(path)),
  );
  if (made === undefined) return null;
  const [, indent, variable, name = ""] = creation.exec(made.text) ?? [];
  const kind = name === subclass ? parent : name;
  const [, factory] = [...made.text.slice(0, made.text.search(creation)).matchAll(/^def (\w+)\(/gm)].at(-1) ?? [];
  // Scripts call the factory too. Prefer an entry point, because importing a script may run its work.
  const call = new RegExp(`^(\\w+)\\b[^=]*=\\s*${factory}\\(`);
  const called = indent === "" ? undefined : (files.find(call, ENTRY_POINT) ?? files.find(call));
  const source = called ?? made;
  const root = rootOf(files, source);
  const application = `${moduleOf(source, root)}:${indent === "" ? variable : (called?.match[1] ?? factory)}`;
  const isFactory = indent !== "" && called === undefined;
  if (kind !== "Flask")
    return { title: kind, command: `uvicorn ${application}${isFactory ? " --factory" : ""} --port \${port}`, root };
  const { command, env } = flaskCommand(files, application);
  return {
    title: kind,
    command: `${command} --port \${port}`,
    env,
    root,
    wsgi: `${application}${isFactory ? "()" : ""}`,
  };
}

/** Finds a script that starts a server without any framework that `init` recognises. */
function scriptOf(files: ProjectFiles): Server | null {
  const found = files.find(/\.serve_forever\(|\b(uvicorn\.run|web\.run_app)\(/);
  return found && !isAside(found.path) ? { title: "Python", command: `python3 ${found.path}`, root: "." } : null;
}

function djangoOf(files: ProjectFiles, libraries: string): Server | null {
  const manage = files.paths.find(
    (path) => /^([\w-]+\/){0,2}manage\.py$/.test(path) && /django/i.test(files.text(path)),
  );
  const root = dirname(manage ?? "");
  const wsgi = files.find(/^(\w+)\s*=.*get_wsgi_application\(/);
  const hasGunicorn = wsgi !== undefined && /gunicorn/i.test(libraries);
  if (manage === undefined && !hasGunicorn) return null;
  const command = hasGunicorn
    ? gunicornCommand(`${moduleOf(wsgi, root)}:${wsgi.match[1]}`, files)
    : `python3 ${manage} runserver --noreload 127.0.0.1:\${port}`;
  if (manage === undefined) return { title: "Django", command, root };
  const [, settings] = /DJANGO_SETTINGS_MODULE["'],\s*["']([\w.]+)/.exec(files.text(manage)) ?? [];
  const [seeder] = files.paths.flatMap((path) => /(?<=management\/commands\/)seed\w*(?=\.py$)/.exec(path) ?? []);
  return {
    title: "Django",
    command,
    root,
    migrate: `python3 ${manage} migrate --run-syncdb`,
    seed: seeder && `python3 ${manage} ${seeder}`,
    ...(settings !== undefined && {
      env: { DJANGO_SETTINGS_MODULE: "idemproof_settings" },
      files: { "idemproof_settings.py": djangoSettings(files, settings, sqlKindOf(libraries) ?? "sqlite") },
    }),
  };
}

function alchemyUrl(files: ProjectFiles, libraries: string, kind: SqlKind): string | undefined {
  // Keeps the default URL if the code corrects the `postgres://` scheme itself.
  if (kind === "postgres" && files.find(/(replace|startswith)\(\s*\(?["']postgres:\/\//)) return undefined;
  const [dialect, drivers] = SCHEMES[kind];
  const isAsync = files.find(/create_async_engine/) !== undefined;
  const installed = drivers.filter((one) => libraries.toLowerCase().includes(one));
  const driver = installed.find((one) => /^(async|aio)/.test(one) === isAsync) ?? installed[0];
  const scheme = driver === undefined ? dialect : `${dialect}+${driver}`;
  if (kind === "sqlite") return `${scheme}:///\${scratch}/app.db`;
  // Add the driver to the scheme only if SQLAlchemy opens the connection. A driver that is called directly accepts only
  // the plain scheme.
  return files.find(/create_(async_)?engine|SQLAlchemy\(/) ? urlWith(scheme, kind) : urlWith(dialect, kind);
}

/**
 * The Alembic command, with the run's database URL. If only the ini file names the database, the usual command would
 * migrate the developer's.
 */
function alembicOf(files: ProjectFiles, ini: string): string {
  const [, scheme] = /^sqlalchemy\.url\s*=\s*(?!driver:)(\w[\w+]*):\/\/(?!.*%\()/m.exec(files.text(ini)) ?? [];
  const script = files.sources.find(({ path, text }) => path.endsWith("/env.py") && text.includes("alembic"));
  const kind = sqlKindOf(scheme ?? "");
  const isReplaced =
    /set_(main|section)_option|\[["']sqlalchemy\.url["']\]\s*=/.test(script?.text ?? "") &&
    !/^\s+if .*\n.*set_main_option/m.test(script?.text ?? "");
  const settings = [
    ...(kind === null || isReplaced
      ? []
      : [["sqlalchemy.url", kind === "sqlite" ? `${scheme}:///\${scratch}/app.db` : urlWith(`${scheme}`, kind)]]),
    // Set `script_location` if the ini file is in a subfolder, because Alembic resolves that path from the working
    // directory.
    ...(ini !== "alembic.ini" && script ? [["script_location", dirname(script.path)]] : []),
  ].map(([name, value]) => `c.set_main_option("${name}", "${value}"); `);
  if (settings.length === 0) return `alembic ${ini === "alembic.ini" ? "" : `-c ${ini} `}upgrade head`;
  return `python3 -c 'from alembic import command, config; c = config.Config("${ini}"); ${settings.join("")}command.upgrade(c, "head")'`;
}
