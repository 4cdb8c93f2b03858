/**
 * The inputs on which a verdict depends. `--resume` compares them with those of the last run, because an outdated
 * verdict could be a false pass.
 */

import { hash, scryptSync } from "node:crypto";
import { isMap } from "../../core/json.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { changedVariable, type MigrationCode } from "../../service/migration/shell-variables.ts";
import { version } from "../package.ts";
import { type ProjectFiles, projectFilesOf } from "./project-files.ts";

type Hashes = Readonly<Record<string, string>>;

export interface RunInputs extends ProjectFiles {
  readonly version: string;
  /** The value of each command-line option, keyed by its flag. */
  readonly options: Hashes;
  /** A hash of each setting in the target file and its snapshots. Each key is the setting's path, as JSON. */
  readonly settings: Hashes;
  /** A short hash of each environment variable. It shows a change, and is too short to identify a secret. */
  readonly variables: Hashes;
}

/**
 * A setting that differs between two runs. Each entry in a list of tables counts as a separate setting. For example,
 * the entry `audit` in `tables.ignore` has the path `["tables", "ignore", "audit"]`.
 */
export interface SettingChange {
  readonly path: readonly string[];
  readonly was: string | undefined;
  readonly now: string | undefined;
}

export interface Present {
  readonly inputs: RunInputs;
  /** The code to search for the names of environment variables that the service may read. */
  readonly code: MigrationCode;
}

interface Sources {
  readonly options: Readonly<Record<string, unknown>>;
  readonly ownPaths: readonly string[];
  readonly salt: string;
}

/** Environment variables to ignore, because they differ between two terminals or two CI jobs. */
const OF_SESSIONS =
  /^(_|(OLD)?PWD|PATH|SHLVL|HOSTNAME|DISPLAY|BASH_ENV|TMPDIR|COLUMNS|LINES|NODE(_NAME)?|INIT_CWD|EDITOR|\w*COLOR\w*|((LC_)?TERM|TMUX|SSH_|XDG_|GITHUB_|RUNNER_|ACTIONS_|CI_|npm_|VITEST)\w*)$/;
const LISTS_OF_TABLES = /^\["(tables","\w+|journeys",".*","logs)"\]$/;

export function inputsOf(target: DescribedTarget, { options, ownPaths, salt }: Sources): Present {
  const written = JSON.stringify(target.written);
  const variables = Object.entries(process.env).filter(
    ([name]) => /^\w+$/.test(name) && (!OF_SESSIONS.test(name) || written.includes(`\${env:${name}}`)),
  );
  const { texts, programs, ...files } = projectFilesOf(target, { salt, ownPaths });
  // Use a slow hash, because the value may be a password.
  const slowHash = (text: string): string => scryptSync(text, salt, 6, { N: 2 ** 11 }).toString("base64url");
  const given = Object.entries(options).filter(([, value]) => value !== undefined && value !== false);
  const secrets = secretsOf(target.file);
  const hidden = (text: string): string => redacted(text, secrets);
  const settings = settingsIn({ ...target.file, known: undefined, updatesSnapshots: target.updatesSnapshots }, []).map(
    ([path, value]) => {
      const text = JSON.stringify(value);
      const digest = hidden(text) === text ? hash("sha256", salt + text, "base64url").slice(0, 12) : slowHash(text);
      return [JSON.stringify(path.map(hidden)), value === "untested" ? value : digest];
    },
  );
  const inputs = {
    version,
    options: Object.fromEntries(given.map(([flag, value]) => [flag, String(value)])),
    settings: Object.fromEntries(settings),
    variables: Object.fromEntries(
      variables.map(([name, value]) => [name, hash("sha256", `${salt}${name}=${value}`).slice(0, 4)]),
    ),
    ...files,
  };
  return { inputs, code: { settings: written, files: texts, project: [], trees: programs } };
}

/** Lists the inputs that differ between two runs, except for the settings of the target file. */
export function differencesOf(was: RunInputs, { inputs: now, code }: Present): readonly string[] {
  const [packageName] = changedKeys(was.packages, now.packages).filter((path) => path in was.packages);
  // The service inherits our variables. Count only those that it may read, because each CI job has some of its own.
  const variable = changedVariable(was.variables, now.variables, code);
  return [
    ...(was.version === now.version ? [] : ["the version of Idemproof"]),
    ...changedKeys(was.options, now.options),
    ...changedKeys(was.files, now.files),
    ...(packageName ? [packageName] : []),
    ...(variable ? [`the variable ${variable}`] : []),
  ];
}

export function settingChangesOf({ settings: was }: RunInputs, { settings: now }: RunInputs): readonly SettingChange[] {
  return changedKeys(was, now).map((key) => ({ path: JSON.parse(key), was: was[key], now: now[key] }));
}

function changedKeys(was: Hashes, now: Hashes): readonly string[] {
  return Object.keys({ ...was, ...now }).filter((key) => was[key] !== now[key]);
}

function settingsIn(value: unknown, path: readonly string[]): readonly (readonly [readonly string[], unknown])[] {
  if (Array.isArray(value) && LISTS_OF_TABLES.test(JSON.stringify(path)))
    return value.map((name) => [[...path, String(name)], true]);
  // `states` holds entries of the snapshot file, each with its line number. Ignore those numbers, because they change
  // whenever the user adds a line above the entries.
  if (path[0] === "journeys" && path[2] === "states")
    return [[path, JSON.stringify(value ?? {}, (key, one) => (key === "line" ? undefined : one))]];
  if (isMap(value)) return Object.entries(value).flatMap(([key, one]) => settingsIn(one, [...path, key]));
  return value === undefined ? [] : [[path, value]];
}
