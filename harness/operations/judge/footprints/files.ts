/** The special rules for files. Otherwise the judge treats all files of one pattern as a table. */

import { isNamedAsBookkeeping } from "../../../model/run/usual-names.ts";
import {
  isFile,
  isListed,
  isPattern,
  type Sample,
  type Site,
  type TableReading,
  type TableRules,
  type Trait,
  writeOf,
} from "../../../model/run/writes.ts";

type Place = Site & { readonly traits: ReadonlySet<Trait> };

const KEEP_APART = "all environments of a run share the service's folder. Let the service write to ${scratch}";

/**
 * The samples, without files that some environment could not watch to the end. Later writes to those would look lost.
 */
export function samplesIn(readings: readonly TableReading[]): readonly Sample[] {
  const lost = readings.flatMap((reading) => reading.lost ?? []);
  const all = readings.flatMap(({ samples }) => samples);
  if (lost.length === 0) return all;
  return all.map((sample) => ({ ...sample, writes: sample.writes.filter((write) => !isListed(lost, write)) }));
}

/**
 * Whether a file is unrelated to requests, according to the samples. Startup, crashes, and other programs also create
 * files.
 */
export function isStrayFile(site: Site, samples: readonly Sample[]): boolean {
  if (!isFile(site.table)) return false;
  const isInAll = (wanted: Sample["kind"]): boolean => {
    const same = samples.filter(({ kind }) => kind === wanted);
    return same.length > 0 && same.every(({ writes }) => writeOf(site, writes));
  };
  const isTied = samples.some(({ writes }) => writeOf(site, writes)?.traits.includes("untied") === false);
  return !isTied && !isInAll("once") && !isInAll("retried");
}

/**
 * Whether a file is named like a log or a cache. Its content can look like an effect, so the name turns a failure into
 * a question.
 */
export function isNamedAsSideFile({ table }: Site): boolean {
  return isFile(table) && isNamedAsBookkeeping(table);
}

/** Explains that a shared folder prevents counting unattributed changes. Null if the folder is not shared. */
export function sharingOf({ traits }: Place): string | null {
  return traits.has("shared-folder") ? KEEP_APART : null;
}

/**
 * Notes the shared files in which a missing write cannot be detected. `judged` are the places that can fail the run or
 * raise a question.
 */
export function unnoticedLosses(judged: readonly Place[]): readonly string[] {
  const names = new Set(judged.flatMap(({ traits, table }) => (traits.has("shared-file") ? table : [])));
  return names.size === 0 ? [] : [`a missing write to ${[...names].join(", ")} is not noticed, because ${KEEP_APART}`];
}

/**
 * Notes the file and Redis patterns in `tables.count` that nothing wrote. A typo in them cannot be detected before the
 * run.
 */
export function unwrittenPatterns({ count }: TableRules, all: readonly Place[]): readonly string[] {
  const written = [...new Set(all.flatMap(({ table }) => (isPattern(table) ? table : [])))];
  const others = written.length === 0 ? "" : `. They wrote ${written.join(", ")}`;
  return count
    .filter((name) => isPattern(name) && !all.some((part) => isListed([name], part)))
    .map((name) => `tables.count: ${name} was not checked, because no request was seen to write it${others}`);
}
