/** Overrides Django settings. They often hard-code the developer's database, which no variable can replace. */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import type { SqlKind } from "./stack.ts";

const ENGINES = { postgres: "postgresql", mysql: "mysql", sqlite: "sqlite3" };
const PARTS = { NAME: "database", USER: "user", PASSWORD: "password", HOST: "host", PORT: "port" };
/**
 * Python code that loops over the settings of the main database and its read replicas. All of them must be redirected
 * to the test database, or a replica would still point to the developer's database.
 */
const EACH_REPLICA =
  'for db in [one for one in DATABASES.values() if one.get("NAME") == DATABASES["default"].get("NAME")]: db';

/** Generates a Python module that imports the project's `settings`, and overrides them for a run. */
export function djangoSettings(files: ProjectFiles, settings: string, kind: SqlKind): string {
  const isSameEngine = files.find(new RegExp(`backends\\.(${kind}|postgis)`)) && !files.find(/backends\.sqlite3/);
  // Drops `OPTIONS` if they belong to another engine or require TLS.
  const keepsOptions = kind === "sqlite" || (isSameEngine && !files.find(/sslmode|ssl_require/));
  const changes = [
    ...(isSameEngine ? [] : [`ENGINE="django.db.backends.${ENGINES[kind]}"`]),
    ...addressOf(kind),
    ...(keepsOptions ? [] : ["OPTIONS={}"]),
  ];
  return [
    `from ${settings} import *`,
    `${files.find(/\bDATABASE_ROUTERS\b|["']MIRROR["']/) ? EACH_REPLICA : 'DATABASES["default"]'}.update(${changes.join(", ")})`,
    ...(files.find(/["']LOCATION["']: *["']redis/)
      ? ['for cache in CACHES.values(): cache["LOCATION"] = "${redis}"']
      : []),
    ...(files.find(/^EMAIL_HOST *= *["']/)
      ? [
          'EMAIL_HOST, EMAIL_PORT = "${dependency.smtp.host}", ${dependency.smtp.port}',
          "EMAIL_USE_TLS = EMAIL_USE_SSL = False",
        ]
      : []),
    'ALLOWED_HOSTS, SECURE_SSL_REDIRECT = ["127.0.0.1"], False\n',
  ].join("\n");
}

/** Switches a module from `djangoSettings` from SQLite to PostgreSQL. Returns any other text unchanged. */
export function onPostgres(settings: string): string {
  const changes = [`ENGINE="django.db.backends.${ENGINES.postgres}"`, ...addressOf("postgres"), "OPTIONS={}"];
  return settings.replace(/(?<=\.update\().*scratch\}\/app\.db"/, () => changes.join(", "));
}

function addressOf(kind: SqlKind): readonly string[] {
  if (kind === "sqlite") return ['NAME="${scratch}/app.db"'];
  return Object.entries(PARTS).map(([name, part]) => `${name}="\${${kind}.${part}}"`);
}
