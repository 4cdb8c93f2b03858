/**
 * Decides how the tables and sample data of a Spring Boot application are created. Starting a replica must not create
 * them again.
 */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { SQL_CLIENTS, sqlFilesCommand, sqlMigration } from "../databases/sql-files.ts";
import type { SpringDatabase } from "./spring-database.ts";
import type { SpringSettings } from "./spring-settings.ts";
import type { Stack } from "./stack.ts";

type Tables = Pick<Stack, "migrate" | "seed" | "env" | "notes">;

/** Excludes build plugins such as `flyway-maven-plugin`, which do not run when the application starts. */
const FLYWAY = /flyway-(core|database|mysql)|boot-(starter-)?flyway/;
const LIQUIBASE = /liquibase-core|boot-(starter-)?liquibase/;
const REPEATABLE = /not exists|or replace|do nothing|insert ignore|^\s*(comment |set |$)/i;
const UPDATE = { SPRING_JPA_HIBERNATE_DDL_AUTO: "update" };
const FROM_ENTITIES =
  "the project has no migration, so Hibernate creates the tables from the entities. Constraints that only your database has are missing, and a run may report duplicates that they would stop. To use your schema, add start.migrate and remove SPRING_JPA_HIBERNATE_DDL_AUTO";

export function springTables(
  files: ProjectFiles,
  module: string,
  database: SpringDatabase,
  settings: SpringSettings,
): Tables {
  const { kind, libraries, wasInMemory } = database;
  const { get } = settings;
  const mode = get("spring.jpa.hibernate.ddl-auto") ?? get("spring.jpa.properties.hibernate.hbm2ddl.auto");
  const hasTool = hasMigrationTool(files, libraries, settings);
  const isByHibernate = /update|create/.test(mode ?? "");
  const isLate = hasTool || get("spring.jpa.defer-datasource-initialization") === "true";
  const scripts = scriptsOf(files, module, database, settings);
  const hasSchema = scripts.paths.some((path) => /create table/i.test(files.text(path)));
  const isMade = hasTool || isByHibernate || hasSchema;
  const hasEntities = /data-jpa|hibernate-core/.test(libraries) && Object.keys(database.env).length > 0;
  const isUnmade = !isMade && hasEntities && sqlFilesCommand(files, kind) === undefined;
  // With `create`, each restart of a replica would delete the shared data.
  const recreates = /create/.test(mode ?? "") || files.find(/ddl-auto\W+create/) !== undefined;
  // Hibernate runs import.sql only with `create`.
  const imported = /create/.test(mode ?? (wasInMemory ? "create" : "")) ? resources(files, module, ["import"]) : [];
  const once = (paths: readonly string[]) =>
    (kind === "postgres" || kind === "mysql") && paths.length > 0 ? [SQL_CLIENTS[kind], ...paths].join(" ") : undefined;
  const taken = scripts.isTaken ? scripts.paths : [];
  const early = isLate || !hasSchema ? [] : taken;
  return {
    migrate: isMade ? once(early) : sqlMigration(files, kind),
    seed: once([...imported, ...taken.filter((path) => !early.includes(path))]),
    env: { ...((recreates || isUnmade) && UPDATE), ...scripts.env },
    notes: isUnmade && !wasInMemory ? [FROM_ENTITIES] : [],
  };
}

function hasMigrationTool({ paths }: ProjectFiles, libraries: string, { get }: SpringSettings): boolean {
  const hasSteps = paths.some((path) => /(^|\/)(V\d.*|R)__|migration/.test(path));
  const hasFlyway = FLYWAY.test(libraries) && get("spring.flyway.enabled") !== "false" && hasSteps;
  return hasFlyway || (LIQUIBASE.test(libraries) && get("spring.liquibase.enabled") !== "false");
}

/**
 * The SQL files that Spring runs on each start. `isTaken` means that a second run would fail or change rows, so a step
 * of `start` runs them once instead.
 */
function scriptsOf(
  files: ProjectFiles,
  module: string,
  { kind, wasInMemory }: SpringDatabase,
  { get }: SpringSettings,
) {
  // Before Spring Boot 2.5, `spring.sql.init.mode` had this name.
  const isOld = get("spring.datasource.initialization-mode") !== undefined;
  const mode = get(isOld ? "spring.datasource.initialization-mode" : "spring.sql.init.mode")?.toLowerCase();
  const name = isOld ? "SPRING_DATASOURCE_INITIALIZATION_MODE" : "SPRING_SQL_INIT_MODE";
  const platform = get("spring.sql.init.platform") ?? "all";
  const named = (part: string) => get(`spring.sql.init.${part}-locations`)?.match(/[\w/-]+(?=\.sql)/g);
  const stems = ["schema", "data"].flatMap((part) => named(part) ?? [`${part}-${platform}`, part]);
  const runs = mode === "always" || (wasInMemory && mode !== "never");
  const paths = runs ? resources(files, module, stems) : [];
  const isSafe = paths.every((path) => isRepeatable(files.text(path)));
  const isTaken =
    !isSafe && (kind === "postgres" || kind === "mysql") && get("spring.sql.init.separator") === undefined;
  if (isTaken) return { paths, isTaken, env: { [name]: "never" } };
  const env = {
    ...(paths.length > 0 && mode !== "always" && { [name]: "always" }),
    ...(!isSafe && kind === null && { SPRING_SQL_INIT_CONTINUE_ON_ERROR: "true" }),
  };
  return { paths, isTaken, env };
}

function resources(files: ProjectFiles, module: string, stems: readonly string[]): readonly string[] {
  return stems
    .map((stem) => `${module}src/main/resources/${stem.replace(/^\//, "")}.sql`)
    .filter((path) => files.has(path));
}

function isRepeatable(script: string): boolean {
  const statements = script.replaceAll(/--.*|\/\*[\s\S]*?\*\//g, "").split(";");
  return statements.every((statement) => REPEATABLE.test(statement));
}
