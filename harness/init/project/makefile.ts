/**
 * Reads from a Makefile how the service is built, migrated, and started. The target file gets the commands of a recipe
 * in place of `make`, which may start containers first, or load the developer's env file over the run's variables.
 */
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { withoutSecrets } from "./stacks/package-scripts.ts";
import { chained, onFreePort, type Stack } from "./stacks/stack.ts";

interface Rule {
  readonly name: string;
  /** The commands of its recipe, with the values of the Makefile's variables. */
  readonly commands: readonly string[];
}

const RULE = /^([\w./-]+) *:(?!:?=).*((?:\n+\t.*)*)/gm;
const ASSIGNMENT = /^(?:export +)?(\w+) *[:?]?= *(.*?) *(?:#.*)?$/gm;
const REFERENCE = /\$\$|\$[({](\w+)[)}]/g;
/** The rules of each kind, the most likely first. */
const STARTS = [/^start$/, /^(run|serve|server)$/, /^(start|run)[-_](server|api|local)$/];
const MIGRATIONS = [/^(db[-_])?migrat(e|ions?)[-_]up$/, /^(db[-_])?migrate([-_]db)?$/, /^(init[-_]?db|db[-_]init)$/];
const PLAIN = /^[\w./][\w ./:=,"'${}-]*$/;
/** Matches an argument in single quotes that neither the shell nor `make` would change. */
const QUOTED = /'[^'$]*'/g;
/** Matches a command that names the developer's own server, or that needs a shell or `make` around it. */
const UNFIT = /docker|podman|:\/\/|\bhost=|^(cd|export|source|\.|rm|psql|mysql|make|\$MAKE) /;
const LEADING_VARIABLES = /^([A-Z_]+=("[^"]*"|\S*) +)+/;
/** Matches a command that runs the project's own code. Another tool or a shell script may use any database. */
const RUNS_SOURCES = /^(python[\d.]* |\S*venv\/bin\/|(uv|poetry|pipenv) run |node |npx )/;

/** The stack of a project in any other language, if its Makefile starts it. */
export function makefileStack(files: ProjectFiles): Stack | null {
  const start = madeStart(files);
  const command = start.at(-1);
  if (command === undefined) return null;
  const build = rulesOf(files).find(({ name, commands }) => name === "build" && !/docker|podman/.test(commands.join()));
  return {
    title: "a Makefile",
    install: build && "make build",
    preparation: chained(...start.slice(0, -1)),
    migrate: chained(...madeMigration(files)),
    command,
    libraries: "",
    notes: build ? [] : ["the Makefile has no rule `build`. If the service needs one, write it into start.install"],
  };
}

/** The migration of a Python or Node.js project. `local` adapts a command to the project's installed packages. */
export function scriptedMigration(files: ProjectFiles, local: Stack["local"]): string | undefined {
  const commands = madeMigration(files);
  return local && commands.every((one) => RUNS_SOURCES.test(one)) ? chained(...commands.map(local)) : undefined;
}

/** The commands that start the service. The last one serves. */
export function madeStart(files: ProjectFiles): readonly string[] {
  return recipeOf(files, STARTS).map((command) => onFreePort(command).replace(/ --reload\b/, ""));
}

export function madeMigration(files: ProjectFiles): readonly string[] {
  return recipeOf(files, MIGRATIONS);
}

/** The commands of all recipes. */
export function madeCommands(files: ProjectFiles): readonly string[] {
  return rulesOf(files).flatMap(({ commands }) => commands);
}

/** Returns the commands of the first rule that has one of these names, and that a run can use as it is. */
function recipeOf(files: ProjectFiles, names: readonly RegExp[]): readonly string[] {
  const rules = rulesOf(files);
  const fits = (command: string) =>
    PLAIN.test(command.replaceAll(QUOTED, "")) && !UNFIT.test(command) && withoutSecrets(command) === command;
  const recipes = names
    .flatMap((pattern) => rules.filter(({ name }) => pattern.test(name)))
    // A variable before a command would override that of the run.
    .map(({ commands }) => commands.map((one) => one.replace(LEADING_VARIABLES, "")));
  return recipes.find((commands) => commands.length > 0 && commands.every(fits)) ?? [];
}

function rulesOf(files: ProjectFiles): readonly Rule[] {
  const text = files
    .text("Makefile")
    .replaceAll("\r", "")
    .replaceAll(/ *\\\n\s*/g, " ")
    .replaceAll(/^\s*#.*/gm, "");
  const values = Object.fromEntries([...text.matchAll(ASSIGNMENT)].map(([, name, value]) => [name, value]));
  return [...text.matchAll(RULE)].map(([, name = "", recipe = ""]) => ({
    name,
    commands: expanded(recipe, values)
      .split(/\n|&&/)
      .map((line) => line.replace(/^[\s@+-]+/, "").trim())
      .filter((line) => line !== "" && !/^(echo|printf)\b[^|>]*$/.test(line)),
  }));
}

/** A variable that the Makefile does not define comes from the environment, so the shell gets to read it. */
function expanded(text: string, values: Readonly<Record<string, string>>): string {
  return text.replaceAll(REFERENCE, (_, name: string | undefined) => {
    if (name === undefined) return "$";
    const { [name]: value, ...others } = values;
    return value === undefined ? `$${name}` : expanded(value, others);
  });
}
