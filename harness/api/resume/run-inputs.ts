/**
 * The inputs on which a verdict depends. `--resume` compares them with those of the last run, because an outdated
 * verdict could be a false pass.
 */

import { hash, scryptSync } from "node:crypto";
import { isMap } from "../../core/json.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { version } from "../package.ts";
import { type ProjectFiles, projectFilesOf } from "./project-files.ts";

type Hashes = Readonly<Record<string, string>>;

export interface RunInputs extends ProjectFiles {
  readonly version: string;
  /** The value of each command-line option, keyed by its flag. */
  readonly options: Hashes;
  /** A hash of each setting in the target file and its snapshots. Each key is the setting's path, as JSON. */
  readonly settings: Hashes;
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

interface Sources {
  readonly options: Readonly<Record<string, unknown>>;
  readonly ownPaths: readonly string[];
  readonly salt: string;
}

/** Environment variables that runtimes and frameworks read, even if no file of the project mentions them. */
const OF_RUNTIMES = /^(TZ|NODE_(ENV|OPTIONS|PATH)|PYTHONPATH|(DJANGO|FLASK|RAILS|RACK|SPRING|ASPNETCORE|APP)_\w+)$/;
/** Environment variables to ignore, because they differ between two terminals or two CI jobs. */
const OF_SESSIONS =
  /^(_|(OLD)?PWD|PATH|SHLVL|HOSTNAME|TMPDIR|COLUMNS|LINES|NODE|INIT_CWD|EDITOR|\w*COLOR\w*|(TERM|TMUX|SSH_|XDG_|GITHUB_|RUNNER_|ACTIONS_|CI_|npm_|VITEST)\w*)$/;
const LISTS_OF_TABLES = /^\["(tables","\w+|journeys",".*","logs)"\]$/;

export function inputsOf(target: DescribedTarget, { options, ownPaths, salt }: Sources): RunInputs {
  const written = JSON.stringify(target.written);
  const names = Object.keys(process.env).filter((name) => /^\w+$/.test(name));
  const read = new Set(names.filter((name) => OF_RUNTIMES.test(name) || written.includes(`\${env:${name}}`)));
  // The service inherits our environment variables. So a variable may affect the results if a project file mentions it.
  const anyName = new RegExp(`\\b(?:${names.filter((name) => !OF_SESSIONS.test(name)).join("|") || "$^"})\\b`, "g");
  const onText = (text: string): void => {
    for (const name of text.match(anyName) ?? []) read.add(name);
  };
  onText(written);
  const files = projectFilesOf(target, { salt, ownPaths, onText });
  // Use a slow hash, because the value may be a password.
  const slowHash = (text = ""): string => scryptSync(text, salt, 6, { N: 2 ** 11 }).toString("base64url");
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
  return {
    version,
    options: Object.fromEntries(given.map(([flag, value]) => [flag, String(value)])),
    settings: Object.fromEntries(settings),
    variables: Object.fromEntries([...read].map((name) => [name, slowHash(process.env[name])])),
    ...files,
  };
}

/** Lists the inputs that differ between two runs, except for the settings of the target file. */
export function differencesOf(was: RunInputs, now: RunInputs): readonly string[] {
  const [packageName] = changedKeys(was.packages, now.packages).filter((path) => path in was.packages);
  return [
    ...(was.version === now.version ? [] : ["the version of Idemproof"]),
    ...changedKeys(was.options, now.options),
    ...changedKeys(was.files, now.files),
    ...(packageName ? [packageName] : []),
    ...changedKeys(was.variables, now.variables).map((name) => `the variable ${name}`),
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
