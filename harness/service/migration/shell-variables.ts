/**
 * Guesses which shell variables a migration may have read, because the operating system does not record that. A
 * variable counts if the migration's code contains its name, or the parts from which a settings library builds the
 * name.
 */
import { hash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { delimiter } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { filesIn } from "./outside-code.ts";

/** A hash of each variable, by name. Values are not stored, because they may be secrets. */
export type VariableDigests = Readonly<Record<string, string>>;

export interface MigrationCode {
  /** The relevant settings of `start`, as text. */
  readonly settings: string;
  /** The project files that the migration used. */
  readonly files: readonly string[];
  /** All files of the project. They are searched for the sources of a compiled program. */
  readonly project: readonly string[];
  /** The paths of the packages and programs that the migration used. */
  readonly trees: readonly string[];
}

/** Variables that are ignored. They describe a terminal, a CI job, or Idemproof, and differ between equal runs. */
const PASSING =
  /^(_|OLDPWD|PWD|SHLVL|COLUMNS|LINES|INIT_CWD|NODE|EDITOR|(NO_|FORCE_)?COLOR|WINDOWID|TMUX.*|I?TERM.*|(npm|SSH|XDG|VSCODE|GITHUB|RUNNER|ACTIONS|CI|CIRCLE|BUILDKITE|IDEMPROOF)_.*)$/;
/**
 * Variables that always count, because runtimes, drivers, and frameworks read them in code that may not be searched.
 */
const OF_RUNTIMES =
  /^(PATH|HOME|TZ|LANG|CLASSPATH)$|^(PG|PYTHON|RUBY)|_(ENV|OPTS|OPTIONS)$|^(LC|LD|DYLD|NODE|JAVA|DOTNET|ASPNETCORE|BUNDLE|DB|DATABASE|MYSQL|SPRING|QUARKUS|MICRONAUT|FLYWAY|LIQUIBASE|DJANGO|FLASK|RAILS|RACK|APP|PRISMA)_/;
const COMPRESSED = /\.(jar|war|zip|pex|pyz|phar)$/;
const SOURCE = /\.(java|kts?|scala|go|rs|cs|py|php|properties|ya?ml|toml|conf|xml|sql)$/;
/** SQL can read a variable only through a placeholder, or a command of `psql`. Its other words are names of columns. */
const VARIABLE_IN_SQL = /\$\{?[a-z_][\w.:-]*|\\(getenv|set|!) .*/gi;
/** Matches a one-word name such as `LAST`. It needs a stricter search, because most large texts contain the word. */
const ONE_WORD = /^[a-z\d]+$/i;
/** A name with at most this many letters may occur inside other words by chance. */
const SHORT_NAME = 5;
/** Lock files are not searched. They list thousands of words and read no variable. */
const LOCK_FILE = /lock(\.json|\.yaml)?$|\/go\.sum$/;

export function variableDigests(): VariableDigests {
  // Drop the `node_modules` folders that npx and npm add. Their packages are tracked as files.
  const PATH = (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((one) => !one.includes("node_modules"))
    .join();
  const lasting = Object.entries({ ...process.env, PATH }).filter(([name]) => !PASSING.test(name));
  return Object.fromEntries(lasting.sort().map((pair) => [pair[0], hash("sha256", pair.join("="))]));
}

/** Finds a variable that has changed since the cached migration ran, and that the migration may read. */
export function changedVariable(
  before: VariableDigests,
  now: VariableDigests,
  code: MigrationCode,
): string | undefined {
  const names = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
  if (names.length === 0) return undefined;
  const isOpaque =
    [...code.files, ...code.trees].some((path) => COMPRESSED.test(path)) &&
    !code.project.some((path) => /\.(java|kt|scala)$/.test(path));
  return (
    names.find((name) => isOpaque || OF_RUNTIMES.test(name)) ??
    namedInProject(names, code) ??
    namedInTrees(names, code.trees)
  );
}

function namedInProject(names: readonly string[], { settings, files, project }: MigrationCode): string | undefined {
  const used = files.filter((path) => !LOCK_FILE.test(path)).map(codeOf);
  const programs = used.filter((bytes) => bytes.includes(0));
  const sources = programs.length === 0 ? [] : project.filter((path) => SOURCE.test(path)).map(codeOf);
  const text = [settings, ...used.filter((bytes) => !programs.includes(bytes)), ...sources].join("\n");
  return names.find((name) => isSpelled(name, text) || programs.some((bytes) => bytes.includes(name)));
}

/**
 * Whether the text mentions the variable in any form. For `SHOP_SEED_SIZE`, that includes `shop.seed-size`,
 * `shopSeedSize`, the prefix "SHOP_", and `seed_size` in a section `shop`. A one-word name in different letter case
 * counts only as a config key.
 */
function isSpelled(name: string, text: string): boolean {
  const words = name.split(/[\W_]+/).filter(Boolean);
  const has = (pattern: string, flags = "im"): boolean => new RegExp(pattern, flags).test(text);
  const joined = (some: readonly string[]): string => some.join("[_.:-]{0,2}");
  if (ONE_WORD.test(name)) return has(`\\b${name}\\b`, "") || has(`(^[ \\t]*|["'\`]|\\$\\{?)${name}\\b`);
  if (has(`\\b_*${joined(words)}\\b`)) return true;
  return words.slice(1).some((_, index) => {
    const [head, tail] = [joined(words.slice(0, index + 1)), words.slice(index + 1)];
    if (has(`["'\`^]${head}_+["'\`$%{/]|["'\`}]_${joined(tail)}["'\`]`, "")) return true;
    const isSection = has(`["'\`\\[]${head}[_.]*["'\`\\]]|^\\s*${head}( *:| +struct\\b| +\\w*(Config|Settings)\\b)`);
    return isSection && tail.every((word) => has(word));
  });
}

function namedInTrees(names: readonly string[], trees: readonly string[]): string | undefined {
  for (const tree of trees) {
    for (const { path } of filesIn(tree)) {
      // A jar is compressed and cannot be searched, so assume that it reads the variable.
      if (path.endsWith(".jar")) return names[0];
      if (/\.(map|d\.ts)$/.test(path)) continue;
      const bytes = codeOf(path);
      const found = names.find((name) => hasName(bytes, name));
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/**
 * In the source of a package, a one-word name counts only where it is read from the environment. In a binary, a short
 * name must stand alone, but a longer one counts anywhere, because compilers may join strings.
 */
function hasName(bytes: Buffer, name: string): boolean {
  if (!bytes.includes(name)) return false;
  if (!ONE_WORD.test(name)) return true;
  const has = (pattern: string): boolean => new RegExp(pattern).test(bytes.toString("latin1"));
  if (bytes.includes(0)) return name.length > SHORT_NAME || has(`[\\0"'\`.$\{]${name}[\\0"'\`\\s,;:)}]`);
  return has(`(\\$\\{?|(env|Env|ENV).{0,40}\\s*["'\`]?\\b)${name}\\b|\\b${name}\\b[^{}]{0,500}\\}\\s*=.{0,20}env`);
}

/** The part of a file that may name a variable. */
function codeOf(path: string): Buffer {
  const bytes = orElse(() => statSync(path).isFile(), false) ? readFileSync(path) : Buffer.alloc(0);
  return path.endsWith(".sql") ? Buffer.from(bytes.toString().match(VARIABLE_IN_SQL)?.join("\n") ?? "") : bytes;
}
