/**
 * Guesses which shell variables a command may have read, because the operating system does not record that. A variable
 * counts if the code or a package contains its name, or the parts from which a settings library builds the name.
 */
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { mapValues } from "../../core/map-values.ts";
import { orElse } from "../../core/or-else.ts";
import { projectText } from "../machine/files.ts";
import type { Tree } from "./tree-digests.ts";

/** A hash of each variable, by name. Values are not stored, because they may be secrets. */
export type VariableDigests = Readonly<Record<string, string>>;

interface UsedCode {
  /** The relevant settings of `start`, as text. */
  readonly settings: string;
  /** The project files that the command used. */
  readonly files: readonly string[];
  /** All files of the project. They are searched for the sources of a compiled program. */
  readonly project: readonly string[];
  /** The packages and programs that the command may use. */
  readonly trees: readonly Tree[];
}

/** Variables that are ignored, because they differ between two shells. The programs on `PATH` count as files. */
const OF_SHELLS = /^(_|(OLD)?PWD|PATH|SHLVL|HOSTNAME|TMPDIR|COLUMNS|LINES|INIT_CWD|NODE|BASH_ENV|npm_.*)$/;
/**
 * Variables of a terminal, a desktop, a CI job, or Idemproof. Many packages name them to choose colours or to detect CI,
 * so they count only if the project's own code reads them.
 */
// biome-ignore format: a list
const OF_SESSIONS = new RegExp(`^(${[
  "(LC_|I|COLOR)?TERM(INAL|INFO|CAP)?(_.*)?", "(NO_|FORCE_|CLI)COLOR(_FORCE)?", "LS_?COLORS", "COLORFGBG", "TMUX.*", "STY", "WINDOW(ID)?",
  "SHELL", "PS[1-4]", "PROMPT_COMMAND", "HIST(FILE|SIZE)", "EDITOR", "VISUAL", "PAGER", "BROWSER", "(WAYLAND_)?DISPLAY", "XAUTHORITY",
  "GPG_TTY", "GIT_ASKPASS", "SECURITYSESSIONID", "__CF.*", "INVOCATION_ID", "JOURNAL_STREAM", "SYSTEMD_EXEC_PID", "NODE_NAME",
  "BUILD_(ID|NUMBER|TAG|URL)", "VITEST.*", "VIRTUAL_ENV.*",
  "(SSH|XDG|XPC|DBUS|GNOME|KONSOLE|KITTY|ALACRITTY|WEZTERM|GHOSTTY|ZELLIJ|VTE|WT|WSL|VSCODE|STARSHIP|SHELL_SESSION)_.*",
  "(GITHUB|RUNNER|ACTIONS|CI|CIRCLE|BUILDKITE|IDEMPROOF)_.*",
].join("|")})$`);
/**
 * Variables that always count, because runtimes, drivers, and frameworks read them in code that may not be searched.
 */
const OF_RUNTIMES =
  /^(HOME|TZ|LANG|CLASSPATH)$|^(PG|PYTHON|RUBY)|_(ENV|OPTS|OPTIONS)$|^(LC|LD|DYLD|NODE|JAVA|DOTNET|ASPNETCORE|BUNDLE|DB|DATABASE|MYSQL|SPRING|QUARKUS|MICRONAUT|FLYWAY|LIQUIBASE|DJANGO|FLASK|RAILS|RACK|APP|PRISMA)_/;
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

/** Code that reads a variable whose name it computes, as a settings library does. */
const COMPUTES_NAMES =
  /BaseSettings|process\.env\[[^"']|\(process\.env[,)]|in process\.env|(environ(\.get\(|\[)|getenv\()[^"']|environ\.(items|keys)/;
/** A larger file is a bundle. It has the words of almost any name, so only the exact name counts there. */
const SPELLED_BYTES_MAX = 200_000;
/** The settings of a CI server name its variables, but no service reads them. */
const YAML = /\.ya?ml$/;

export function variableDigests(salt = "", env = process.env): VariableDigests {
  const lasting = Object.entries(env).filter(([name]) => /^\w+$/.test(name) && !OF_SHELLS.test(name));
  return Object.fromEntries(lasting.sort().map((pair) => [pair[0], hash("sha256", salt + pair.join("="))]));
}

/** For a file that others can read. These hashes show a change, and are too short to identify a secret. */
export function shortVariableDigests(salt = "", env = process.env): VariableDigests {
  return mapValues(variableDigests(salt, env), (digest) => digest.slice(0, 4));
}

/** Whether the variable usually has the same value in two terminals. */
export function isLasting(name: string): boolean {
  return !OF_SHELLS.test(name) && !OF_SESSIONS.test(name);
}

/** Finds a variable that has changed since the command ran, and that the command may read. */
export function changedVariable(before: VariableDigests, now: VariableDigests, code: UsedCode): string | undefined {
  const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
  if (changed.length === 0) return undefined;
  const names = changed.filter((name) => !OF_SESSIONS.test(name));
  const isOpaque =
    [...code.files, ...code.trees.map(({ root }) => root)].some((path) => COMPRESSED.test(path)) &&
    !code.project.some((path) => /\.(java|kt|scala)$/.test(path));
  return (
    names.find((name) => isOpaque || OF_RUNTIMES.test(name)) ??
    readByProject(
      changed.filter((name) => OF_SESSIONS.test(name)),
      code,
    ) ??
    (names.length === 0 ? undefined : (namedInProject(names, code) ?? namedInTrees(names, code.trees)))
  );
}

function readByProject(names: readonly string[], { settings, files }: UsedCode): string | undefined {
  if (names.length === 0) return undefined;
  const texts = [settings, ...files.filter((path) => !YAML.test(path) && !LOCK_FILE.test(path)).map(projectText)];
  // Shell scripts are left out, because they test such variables to format their output.
  const read = new RegExp(`(?:env|Env|ENV|environ)(?:\\.get)?[.[(:]\\s*["']?(${names.join("|")})\\b`);
  return texts.map((text) => read.exec(text)?.[1]).find(Boolean);
}

function namedInProject(names: readonly string[], { settings, files, project }: UsedCode): string | undefined {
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
    // The project may give a library the prefix of its settings.
    if (has(`(prefix\\w*["']?\\s*[=:(]|\\brc\\()\\s*["'\`]${head}_*["'\`]`)) return true;
    const isSection = has(`["'\`\\[]${head}[_.]*["'\`\\]]|^\\s*${head}( *:| +struct\\b| +\\w*(Config|Settings)\\b)`);
    return isSection && tail.every((word) => has(word));
  });
}

function namedInTrees(names: readonly string[], trees: readonly Tree[]): string | undefined {
  for (const { root, parts } of trees)
    for (const path of parts.flatMap(({ files }) => files)) {
      // A jar is compressed and cannot be searched, so assume that it reads the variable. One in a package is a tool.
      if (path.endsWith(".jar") && !/\/(node_modules|site-packages)\//.test(path.slice(dirname(root).length)))
        return names[0];
      const bytes = codeOf(path);
      const text = bytes.length <= SPELLED_BYTES_MAX && !bytes.includes(0) ? bytes.toString("latin1") : "";
      const computesNames = COMPUTES_NAMES.test(text);
      const found = names.find((name) => hasName(bytes, name) || (computesNames && isSpelled(name, text)));
      if (found !== undefined) return found;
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
  const bytes = orElse(() => readFileSync(path), Buffer.alloc(0));
  return path.endsWith(".sql") ? Buffer.from(bytes.toString().match(VARIABLE_IN_SQL)?.join("\n") ?? "") : bytes;
}
