/** What the judge knows about files. It treats those of one pattern like a table, apart from these rules. */

import { isNamedAsBookkeeping } from "../../model/run/usual-names.ts";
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
} from "../../model/run/writes.ts";

type Place = Site & { readonly traits: ReadonlySet<Trait> };

const KEEP_APART = "all environments of a run share the service's folder. Let the service write to ${scratch}";

/** Without the files that some environment could not follow to the end. Their later writes would look lost. */
export function samplesIn(readings: readonly TableReading[]): readonly Sample[] {
  const lost = readings.flatMap((reading) => reading.lost ?? []);
  const all = readings.flatMap(({ samples }) => samples);
  if (lost.length === 0) return all;
  return all.map((sample) => ({ ...sample, writes: sample.writes.filter((write) => !isListed(lost, write)) }));
}

/** A start, a crash, and other programs leave files too. So a file counts only if the samples show that requests write it. */
export function isStrayFile(site: Site, samples: readonly Sample[]): boolean {
  if (!isFile(site.table)) return false;
  const isInAll = (wanted: Sample["kind"]): boolean => {
    const same = samples.filter(({ kind }) => kind === wanted);
    return same.length > 0 && same.every(({ writes }) => writeOf(site, writes));
  };
  const isTied = samples.some(({ writes }) => writeOf(site, writes)?.traits.includes("untied") === false);
  return !isTied && !isInAll("once") && !isInAll("retried");
}

/** A line of a log or a file of a cache can hold all that an effect holds. Its name turns a failure into a question. */
export function isNamedAsSideFile({ table }: Site): boolean {
  return isFile(table) && isNamedAsBookkeeping(table);
}

/** Why the changes that name no operation could not be counted. Null: the folder is not the reason. */
export function sharingOf({ traits }: Place): string | null {
  return traits.has("shared-folder") ? KEEP_APART : null;
}

/** `judged`: the parts that can fail the run or raise a question. */
export function unnoticedLosses(judged: readonly Place[]): readonly string[] {
  const names = new Set(judged.flatMap(({ traits, table }) => (traits.has("shared-file") ? table : [])));
  return names.size === 0 ? [] : [`a missing write to ${[...names].join(", ")} is not noticed, because ${KEEP_APART}`];
}

/** No catalogue could show a typing error in the names of files or Redis keys before the run. */
export function unwrittenPatterns({ count }: TableRules, all: readonly Place[]): readonly string[] {
  const written = [...new Set(all.flatMap(({ table }) => (isPattern(table) ? table : [])))];
  const others = written.length === 0 ? "" : `. They wrote ${written.join(", ")}`;
  return count
    .filter((name) => isPattern(name) && !all.some((part) => isListed([name], part)))
    .map((name) => `tables.count: ${name} was not checked, because no request was seen to write it${others}`);
}
