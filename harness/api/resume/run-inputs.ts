/**
 * The inputs on which a verdict depends. `--resume` compares them with those of the last run, because an outdated
 * verdict could be a false pass.
 */

import { hash, scryptSync } from "node:crypto";
import { isMap } from "../../core/json.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import {
  beginFingerprint,
  changedKeys,
  type Fingerprint,
  type TakenFingerprint,
} from "../../service/inputs/fingerprint.ts";
import { version } from "../package.ts";

type Hashes = Readonly<Record<string, string>>;

export interface RunInputs extends Fingerprint {
  readonly version: string;
  /** The value of each command-line option, keyed by its flag. */
  readonly options: Hashes;
  /** A hash of each setting in the target file and its snapshots. Each key is the setting's path, as JSON. */
  readonly settings: Hashes;
  /** A digest of the image of each compose service. */
  readonly images?: Hashes | undefined;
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

export interface Present extends Pick<TakenFingerprint, "isOutdated"> {
  readonly inputs: RunInputs;
  /** Lists the inputs that differ from those of an earlier run, except for the settings of the target file. */
  changesSince(was: RunInputs): readonly string[];
}

interface Sources {
  readonly options: Readonly<Record<string, unknown>>;
  readonly ownPaths: readonly string[];
  readonly salt: string;
}

const LISTS_OF_TABLES = /^\["(tables","\w+|journeys",".*","logs)"\]$/;

/**
 * Call this before the run starts anything, and call its result once the service is installed and its images are built.
 * Both throw if they cannot tell what the service uses.
 */
export function beginInputs(
  target: DescribedTarget,
  { options, ownPaths, salt }: Sources,
): (images?: Hashes, installedMs?: number) => Present {
  const finishFingerprint = beginFingerprint(target, { salt, ownPaths });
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
  const own = {
    version,
    options: Object.fromEntries(given.map(([flag, value]) => [flag, String(value)])),
    settings: Object.fromEntries(settings),
  };
  return (images, installedMs) => {
    if (target.file.start === undefined) throw new Error("Idemproof does not start this service");
    if (target.file.start.compose && !images) throw new Error("the service runs in images that may have been rebuilt");
    const { fingerprint, changesSince, isOutdated } = finishFingerprint(installedMs);
    const changesOf = (was: RunInputs): readonly string[] => [
      ...changedKeys(was.options, own.options),
      ...changesSince(was),
      ...changedKeys(was.images ?? {}, images ?? {}).map((name) => `the image of ${name}`),
    ];
    return {
      inputs: { ...own, ...fingerprint, images },
      isOutdated,
      changesSince: (was) => (was.version === version ? changesOf(was) : ["the version of Idemproof"]),
    };
  };
}

export function settingChangesOf({ settings: was }: RunInputs, { settings: now }: RunInputs): readonly SettingChange[] {
  return changedKeys(was, now).map((key) => ({ path: JSON.parse(key), was: was[key], now: now[key] }));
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
