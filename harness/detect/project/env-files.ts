/** Reads the env files of a project, in the forms that dotenv libraries and shells accept. */
import { basename } from "node:path";
import type { ProjectFiles } from "./project-files.ts";

export interface Assignment {
  readonly name: string;
  readonly value: string;
  /** Such as `.env`. */
  readonly file: string;
  /** False: the file is a sample, which no application reads. */
  readonly mayBeLoaded: boolean;
}

const ENV_FILE = /^\.env([._-][\w.-]+)?$|^[\w.-]+\.env$|^\.flaskenv$|^env[._-](example|sample|template)$/;
const SAMPLE = /example|sample|template|dist$|tpl$/;
/** An application loads these only in another mode, or if its code names them. */
const OF_ANOTHER_MODE = /prod|stag|test|\bci\b|\bbak|backup|\bold/;
const QUOTED = /"((?:\\.|[^"\\])*)"|'([^']*)'|[`“‘]([^`”’]*)[`”’]/.source;
const LINE = new RegExp(
  `^[^\\S\\n]*(?:(?:export|set|declare -x)\\s+|\\$env:)?([A-Za-z_][\\w.-]*)[^\\S\\n]*(?:=|: )[^\\S\\n]*(?:(?:${QUOTED});?[^\\S\\n]*(?:#.*)?|(.*))$`,
  "gm",
);

export function assignmentsIn(text: string): readonly (readonly [name: string, value: string])[] {
  return [...text.matchAll(LINE)].map(([, name = "", double, single, ticked, bare = ""]) => [
    name,
    double?.replaceAll(/\\([n"\\])/g, (_, letter) => (letter === "n" ? "\n" : letter)) ??
      single ??
      ticked ??
      bare.replace(/(^|\s)#.*/, "").trim(),
  ]);
}

/** The files that win come first. `named`: files that the user gave. `commands`: those that start the service. */
export function envAssignments(files: ProjectFiles, named: readonly string[], commands: string): readonly Assignment[] {
  const isNamed = (path: string): boolean =>
    commands.includes(basename(path)) || files.sources.some(({ text }) => text.includes(basename(path)));
  const isBuilt = /\.env\.(\$\{|\{|["'] *\+)/;
  const mode = process.env["NODE_ENV"] ?? "development";
  const isUsed = (path: string): boolean =>
    SAMPLE.test(path) ||
    !OF_ANOTHER_MODE.test(basename(path)) ||
    path.includes(mode) ||
    isNamed(path) ||
    files.find(isBuilt) !== undefined;
  // python-dotenv and others also search the folders above.
  const above = ["../.env", "../../.env"].filter((path) => files.has(path) && files.find(/\.env\b|dotenv|decouple/));
  const found = files.paths.filter((path) => ENV_FILE.test(basename(path)) && isUsed(path));
  const rankOf = (path: string): number => 2 * Number(SAMPLE.test(path)) - Number(path.endsWith(".local"));
  return [...named, ...[...found, ...above].sort((one, other) => rankOf(one) - rankOf(other))].flatMap((file) =>
    assignmentsIn(files.text(file)).map(([name, value]) => ({
      name,
      value,
      file,
      mayBeLoaded: !SAMPLE.test(basename(file)) || named.includes(file),
    })),
  );
}

const OVERRIDING_CALL =
  /(dotenv|config|read_env|loadEnv)\w*\s*\(.*over(ride|write)["']?\s*[:=]\s*[tT]rue|godotenv\.(Overload|Read)|dotenv_values\(/i;
const OVERRIDING_COMMAND =
  /(^|[;&"]\s*)(source|\.)\s+\S*\.env\b|export\s+\$\(.*\.env|\benv-cmd\b(?!.*--no-override)|\bdotenvx?\b.*\s(-o|--over(ride|load))\b|dotenv_config_override/i;

/** Where the project lets an env file win over the variables that are set. Null: it does not. */
export function overridingPlace(files: ProjectFiles, commands: string): string | null {
  if (OVERRIDING_COMMAND.test(commands)) return "the start command";
  const spread = files.sources.find(({ text }) =>
    /(dotenv\W*\w*|read_env)\([^)]*over(ride|write)\s*[:=]\s*true/i.test(text),
  );
  return files.find(OVERRIDING_CALL)?.place ?? spread?.path ?? null;
}
