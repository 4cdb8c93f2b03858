/** A project for Python: Django, FastAPI, or Flask, with the migrations of Django or Alembic, and Celery. */
import { dirname } from "node:path";
import type { ProjectFiles, SourceFile } from "./project-files.ts";
import { chained, type SqlKind, type Stack, sqlKindOf, urlWith } from "./stack.ts";

const REQUIREMENTS = /^requirements(\.txt|[/_-](base|prod\w*|dev\w*|local)\.txt)$/;
/** SQLAlchemy takes its driver from the scheme, and refuses `postgres://`. */
const SCHEMES = {
  postgres: ["postgresql", ["asyncpg", "psycopg2", "psycopg", "pg8000"]],
  mysql: ["mysql", ["aiomysql", "asyncmy", "pymysql"]],
  sqlite: ["sqlite", ["aiosqlite"]],
} as const;

export function pythonStack(files: ProjectFiles): Stack | null {
  const requirements = files.paths.filter((path) => REQUIREMENTS.test(path));
  const libraries = [...requirements, "pyproject.toml", "Pipfile", "setup.py"].map((one) => files.text(one)).join("\n");
  const { install, bin } = environmentOf(files, requirements[0]);
  const local = (command: string): string => `${bin}${command.replace(/^(uv|poetry|pipenv) run /, "")}`;
  const server = djangoOf(files, libraries) ?? applicationOf(files);
  if (server === null || (libraries.trim() === "" && !files.has("manage.py"))) return null;
  const alembic = files.paths.find((path) => /(^|\/)alembic\.ini$/.test(path));
  const migrate =
    server.migrate ?? (alembic && `alembic ${alembic === "alembic.ini" ? "" : `-c ${alembic} `}upgrade head`);
  const celery = files.find(/^(\w+)\s*=\s*(celery\.)?Celery\(/);
  return {
    ...server,
    title: `${server.title}${alembic === undefined ? "" : " with Alembic"}`,
    install,
    migrate: migrate && local(migrate),
    command: local(server.command),
    workers: celery ? { worker: local(`celery -A ${moduleOf(celery)} worker --concurrency 2`) } : {},
    libraries,
    urlOf: (kind) => (/sqlalchemy|sqlmodel|alembic/i.test(libraries) ? alchemyUrl(files, libraries, kind) : undefined),
    local,
    problem: alembic && fixedAddressIn(files, alembic),
  };
}

type Server = Pick<Stack, "title" | "command" | "migrate" | "env" | "files">;

/** `bin`: the folder of the programs. An environment that exists is used as it is. */
function environmentOf(files: ProjectFiles, requirements?: string): { install?: string; readonly bin: string } {
  const folder = [".venv", "venv", "env"].find((one) => files.has(`${one}/bin/python`));
  if (folder === undefined && process.env["VIRTUAL_ENV"]) return { bin: "" };
  if (folder === undefined && files.has("poetry.lock")) return { install: "poetry install", bin: "poetry run " };
  const venv = folder ?? ".venv";
  const bin = `${venv}/bin/`;
  const wanted = requirements ? `-r ${requirements}` : files.has("pyproject.toml") ? "-e ." : null;
  if (files.has("uv.lock") && !requirements) return { install: folder ? `test -d ${venv} || uv sync` : "uv sync", bin };
  if (wanted === null) return { bin: folder ? bin : "" };
  const [make, fill] = [`python3 -m venv ${venv}`, `${bin}pip install --quiet ${wanted}`];
  return { install: `test -d ${venv} || ${folder ? `(${chained(make, fill)})` : chained(make, fill)}`, bin };
}

function moduleOf({ path }: SourceFile): string {
  return path.replace(/(\/__init__)?\.py$/, "").replaceAll("/", ".");
}

function applicationOf(files: ProjectFiles): Server | null {
  const kinds = "(?:\\w+\\.)?(FastAPI|Starlette|Flask)\\(";
  const made = files.find(new RegExp(`^(\\w+)(?::[^=]+)?\\s*=\\s*${kinds}`));
  const [, , kind] = (made ?? files.find(new RegExp(`(\\w+)(?::[^=]+)?\\s*=\\s*${kinds}`)))?.match ?? [];
  const found =
    made ?? files.find(/^(app|application)\b[^=]*=\s*\w+\(/) ?? files.find(/^def ((?:create|get|make)_app\w*)\(/);
  if (kind === undefined || found === undefined) return null;
  const isInSrc = found.path.startsWith("src/") && !files.find(/^(from|import) src\b/);
  const application = `${moduleOf(found).slice(isInSrc ? "src.".length : 0)}:${found.match[1]}`;
  const factory = found.match[0].startsWith("def") ? " --factory" : "";
  const command = kind === "Flask" ? `flask --app ${application} run` : `uvicorn ${application}${factory}`;
  return { title: kind, command: `${command} --port \${port}`, ...(isInSrc && { env: { PYTHONPATH: "src" } }) };
}

function djangoOf(files: ProjectFiles, libraries: string): Server | null {
  const manage = files.paths.find((path) => /^(src\/)?manage\.py$/.test(path));
  const wsgi = files.find(/^(\w+)\s*=.*get_wsgi_application\(/);
  const hasGunicorn = wsgi !== undefined && /gunicorn/i.test(libraries) && manage !== "src/manage.py";
  if (manage === undefined && !hasGunicorn) return null;
  const command = hasGunicorn
    ? `gunicorn ${moduleOf(wsgi)}:${wsgi.match[1]} --bind 127.0.0.1:\${port} --threads 20`
    : `python3 ${manage} runserver --noreload 127.0.0.1:\${port}`;
  if (manage === undefined) return { title: "Django", command };
  const [, settings] = /DJANGO_SETTINGS_MODULE["'],\s*["']([\w.]+)/.exec(files.text(manage)) ?? [];
  const server = { title: "Django", command, migrate: `python3 ${manage} migrate` };
  if (settings === undefined) return server;
  return {
    ...server,
    env: { DJANGO_SETTINGS_MODULE: "idemproof_settings", PYTHONPATH: "${files}" },
    files: { "idemproof_settings.py": djangoSettings(files, settings, sqlKindOf(libraries) ?? "sqlite") },
  };
}

/** Settings often name the developer's database in their code, where no variable can replace it. */
function djangoSettings(files: ProjectFiles, settings: string, kind: SqlKind): string {
  const engine = `ENGINE="django.db.backends.${kind === "postgres" ? "postgresql" : kind === "mysql" ? kind : "sqlite3"}"`;
  const parts = { NAME: "database", USER: "user", PASSWORD: "password", HOST: "host", PORT: "port" };
  const address =
    kind === "sqlite"
      ? ['NAME="${scratch}/app.db"']
      : Object.entries(parts).map(([name, part]) => `${name}="\${${kind}.${part}}"`);
  const isSameEngine = files.find(new RegExp(`backends\\.(${kind}|postgis)`)) && !files.find(/backends\.sqlite3/);
  return [
    `from ${settings} import *`,
    `DATABASES["default"].update(${[...(isSameEngine ? [] : [engine]), ...address].join(", ")})`,
    'ALLOWED_HOSTS, SECURE_SSL_REDIRECT = ["127.0.0.1"], False\n',
  ].join("\n");
}

function alchemyUrl(files: ProjectFiles, libraries: string, kind: SqlKind): string | undefined {
  // Such code corrects the scheme by itself.
  if (kind === "postgres" && files.find(/(replace|startswith)\(\s*\(?["']postgres:\/\//)) return undefined;
  const [dialect, drivers] = SCHEMES[kind];
  const isAsync = files.find(/create_async_engine/) !== undefined;
  const installed = drivers.filter((one) => libraries.toLowerCase().includes(one));
  const driver = installed.find((one) => /^(async|aio)/.test(one) === isAsync) ?? installed[0];
  const scheme = driver === undefined ? dialect : `${dialect}+${driver}`;
  if (kind === "sqlite") return `${scheme}:///\${scratch}/app.db`;
  // A driver that is also used directly accepts only the plain scheme.
  return files.find(/create_(async_)?engine|SQLAlchemy\(/) ? urlWith(scheme, kind) : urlWith(dialect, kind);
}

/** The migration would change the developer's database. */
function fixedAddressIn(files: ProjectFiles, ini: string): string | undefined {
  const script = files.sources.find(({ path, text }) => path.endsWith("/env.py") && text.includes("alembic"));
  const isFixed = /^sqlalchemy\.url\s*=\s*(?!driver:)\w[\w+]*:\/\/(?!.*%\()/m.test(files.text(ini));
  const isReplaced = /set_(main|section)_option|\[["']sqlalchemy\.url["']\]\s*=/.test(script?.text ?? "");
  if (!isFixed || isReplaced || !script?.text.includes("engine_from_config(")) return undefined;
  return `${ini} names a database of yours, which the migration would change: in ${dirname(script.path)}/env.py, add config.set_main_option("sqlalchemy.url", os.environ["DATABASE_URL"])`;
}
