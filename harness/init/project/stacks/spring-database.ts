/** Points a Spring Boot application to one database that all replicas share. */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { kindIn } from "../databases/store-variables.ts";
import { type SpringSettings, variableOf } from "./spring-settings.ts";
import { isInstalled, type SqlKind, sqlKindOf, urlWith } from "./stack.ts";

export interface SpringDatabase {
  /** Null for H2, or if the application uses no SQL. */
  readonly kind: SqlKind | null;
  /** The project's libraries, with no SQL driver except the one for `kind`. */
  readonly libraries: string;
  readonly env: Readonly<Record<string, string>>;
  /** The application's own settings use in-memory H2, for which Spring has different defaults. */
  readonly wasInMemory: boolean;
  /** Set if the project lacks the JDBC driver: the command that downloads it, and the Java options that load it. */
  readonly driver?: { readonly install: string; readonly options: string };
  readonly notes: readonly string[];
}

const FOLDER = ".idemproof/driver";
const DRIVER = {
  install: `(test -f ${FOLDER}/postgresql.jar || mvn -q -B -N dependency:copy -Dartifact=org.postgresql:postgresql:42.7.8 -Dmdep.stripVersion -DoutputDirectory=${FOLDER})`,
  // Uses the module path, because Java ignores a class path together with -jar.
  options: `-p ${FOLDER} --add-modules ALL-MODULE-PATH`,
};
/** Matches code with SQL or types that PostgreSQL may treat differently from H2. */
const OWN_SQL = /@Lob\b|[nN]ativeQuery|Jdbc(Template|Client)|columnDefinition\s*=\s*"(?!text|TEXT|varchar|VARCHAR)/;
const CLASSES = {
  postgresql: "org.postgresql.Driver",
  mysql: "com.mysql.cj.jdbc.Driver",
  mariadb: "org.mariadb.jdbc.Driver",
};
const DIALECTS = ["spring.jpa.database-platform", "spring.jpa.properties.hibernate.dialect"];
const ON_POSTGRES =
  "the project has only H2, which a run cannot watch. So the file adds the driver of PostgreSQL, and the service runs on that database";
const ON_MARIADB =
  "a run on this machine uses MariaDB, which refuses Hibernate's locks for MySQL. So the file names the dialect of MariaDB. Remove it for a run on MySQL";
const ON_H2 =
  "the replicas share one file of H2, which a run cannot watch. With the driver of PostgreSQL or MySQL in the build, a run checks more";

export function springDatabase(files: ProjectFiles, listed: string, settings: SpringSettings): SpringDatabase {
  const url = settings.get("spring.datasource.url") ?? "";
  const hasH2 = /h2database/.test(listed) && /jpa|jdbc/.test(listed);
  const wasInMemory = hasH2 && (url === "" || url.startsWith("jdbc:h2:mem"));
  const isMysql = kindIn(url) === "mysql" && /mysql|mariadb/.test(listed);
  const libraries = isMysql ? listed.replaceAll(/postgres/gi, "") : listed;
  const kind = sqlKindOf(libraries);
  const found = { kind, libraries, wasInMemory, notes: [] };
  if (kind === "sqlite") return { ...found, env: addresses(settings, "jdbc:sqlite:${scratch}/app.db") };
  if (kind === "mysql" && locksOnMariadb(files)) {
    const dialects = DIALECTS.map((name) => [variableOf(name), "org.hibernate.dialect.MariaDBDialect"]);
    const env = { ...onServer(kind, libraries, settings), ...Object.fromEntries(dialects) };
    return { ...found, env, notes: [ON_MARIADB] };
  }
  if (kind !== null) return { ...found, env: onServer(kind, libraries, settings) };
  const isOnH2 = wasInMemory || files.find(/jdbc:h2:/) !== undefined;
  if (!isOnH2 || !hasH2) return { ...found, env: {} };
  if (isPortable(files, libraries) && isInstalled("mvn")) {
    const env = onServer("postgres", libraries, settings);
    const added = `${libraries}\npostgresql`;
    return { kind: "postgres", libraries: added, env, wasInMemory, driver: DRIVER, notes: [ON_POSTGRES] };
  }
  // Without `WRITE_DELAY=0`, H2 loses its last commits when a replica is killed.
  const options = [
    "AUTO_SERVER=TRUE",
    "WRITE_DELAY=0",
    ...(url.match(/(?<=;)(MODE|NON_KEYWORDS|\w+_TO_\w+)=[^;]+/gi) ?? []),
  ];
  return { ...found, env: addresses(settings, `jdbc:h2:\${scratch}/app;${options.join(";")}`), notes: [ON_H2] };
}

/**
 * Whether the code uses pessimistic locks and will run on MariaDB, which a run prefers if it is installed. MariaDB
 * refuses the `for update of` that Hibernate 6.4 and later write for MySQL.
 */
function locksOnMariadb(files: ProjectFiles): boolean {
  const isMariadb = isInstalled("mariadb-install-db") && !process.env["IDEMPROOF_MYSQL_URL"];
  return isMariadb && files.find(/\bPESSIMISTIC_(WRITE|READ|FORCE)/) !== undefined;
}

/** Whether Hibernate generates all SQL of the application, so that it can run on PostgreSQL too. */
function isPortable(files: ProjectFiles, libraries: string): boolean {
  const hasSchema = files.paths.some((path) => path.endsWith(".sql") && /create table/i.test(files.text(path)));
  return /data-jpa/.test(libraries) && !hasSchema && files.find(OWN_SQL) === undefined;
}

function onServer(kind: "postgres" | "mysql", libraries: string, settings: SpringSettings): Record<string, string> {
  const scheme = kind === "postgres" ? "postgresql" : /mariadb/.test(libraries) ? "mariadb" : "mysql";
  const isOfAnother = (name: string): boolean => {
    const value = settings.get(name);
    return (
      value !== undefined && /h2|hsql|derby|sqlite|postgres|mysql|mariadb|^\$/i.test(value) && sqlKindOf(value) !== kind
    );
  };
  const logins = usersOf(settings).flatMap((user) => [
    [`SPRING_${user}_${user === "DATASOURCE" ? "USERNAME" : "USER"}`, `\${${kind}.user}`],
    [`SPRING_${user}_PASSWORD`, `\${${kind}.password}`],
  ]);
  return {
    ...addresses(settings, `jdbc:${scheme}://\${${kind}.host}:\${${kind}.port}/\${${kind}.database}`),
    ...Object.fromEntries(logins),
    ...(isOfAnother("spring.datasource.driver-class-name") && { SPRING_DATASOURCE_DRIVER_CLASS_NAME: CLASSES[scheme] }),
    // Clears a dialect for another database. Hibernate then detects the dialect from the server.
    ...Object.fromEntries(DIALECTS.filter(isOfAnother).map((name) => [variableOf(name), ""])),
    ...(/r2dbc/.test(libraries) && { SPRING_R2DBC_URL: urlWith(`r2dbc:${kind}`, kind) }),
  };
}

function addresses(settings: SpringSettings, url: string): Record<string, string> {
  return Object.fromEntries(usersOf(settings).map((user) => [`SPRING_${user}_URL`, url]));
}

/** The components that connect to the database. A migration tool may have its own connection. */
function usersOf({ get }: SpringSettings): readonly string[] {
  return ["DATASOURCE", ...["FLYWAY", "LIQUIBASE"].filter((tool) => get(`spring.${tool}.url`) !== undefined)];
}
