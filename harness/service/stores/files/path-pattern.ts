/** Gives all files of one kind the same name: ids, numbers, dates, and hashes in a path become `*`. */
import { UUID } from "../../../model/text/ids.ts";

const UUIDS = new RegExp(UUID, "gi");
const DATE = /(?<![0-9a-z])20\d\d[-_./]?[01]\d(?:[-_./]?[0-3]\d(?:[-_T][0-2]\d)?)?(?![0-9a-z])/gi;
const EXTENSIONS = /(?:\.(?:[a-z]{1,7}|[a-z][a-z0-9]{2}))*$/i;
/**
 * Matches the words before an id, such as `receipt-` in `receipt-17`. Letters that could be hex digits count only
 * before a separator.
 */
const PREFIX = /^\.?(?:[a-z]+[-_.=])*(?:[a-z]*[g-z][a-z]*(?=\d+$))?/;
/** Matches a random mixed-case id, which may lack digits and may contain `-` anywhere. */
const MIXED_CASE_ID = /^(?=(?:.*?[a-z][A-Z]){2})(?=.*[A-Z]{2})[\w-]{12,}$/;
/** Matches a shard folder that is named after the first two characters of a hash. */
const SHARD = /^(?!db)[0-9a-f]{2}$/;
/** Matches two nested shard folders named after an id's first two characters, such as `a/b/` in `a/b/abc…`. */
const LETTER_SHARDS = /(?<=^|\/)(\w)\/(\w)\/(?=\1\2[^/]{14,}$)/;
/** If a folder has this many id names, another name of the same length counts as an id too. */
const SIBLINGS_MIN = 3;
const ID_CHARACTERS_MIN = 8;

/** Replaces the ids in a path with `*`. `path` must be relative and use `/` as its separator. */
export function patternOf(path: string): string {
  const steps = path.replace(LETTER_SHARDS, "*/*/").split("/");
  return steps.map((step, index) => (index < steps.length - 1 && SHARD.test(step) ? "*" : starred(step))).join("/");
}

/** Whether the path has no id other than a date, so that many operations write to the same file. */
export function hasFixedName(path: string): boolean {
  return !patternOf(path.replace(DATE, "date")).includes("*");
}

function starred(name: string): string {
  const [stem, extensions] = split(name);
  if (MIXED_CASE_ID.test(stem)) return `*${extensions}`;
  const plain = stem.replace(UUIDS, "0");
  if (!/\d/.test(plain)) return name;
  const isRandom = /[a-z]/.test(plain) && /[A-Z]/.test(plain.replace(/\dT\d|\dZ/g, ""));
  return `${isRandom ? "" : (PREFIX.exec(plain)?.[0] ?? "")}*${extensions}`;
}

function split(name: string): readonly [stem: string, extensions: string] {
  const [extensions = ""] = EXTENSIONS.exec(name.slice(1)) ?? [];
  return [name.slice(0, name.length - extensions.length), extensions];
}

/** Like `patternOf`, but uses sibling files to recognise a random name without digits. */
export class Patterns {
  /** The number of files with id names, by pattern and path length. */
  readonly #counts = new Map<string, number>();

  of(path: string): { readonly pattern: string; readonly isFixed: boolean } {
    const pattern = patternOf(path);
    const start = pattern.lastIndexOf("/") + 1;
    const [stem, extensions] = split(pattern.slice(start));
    const bare = `${pattern.slice(0, start)}*${extensions}`;
    const id = `${bare} ${path.length}`;
    const [count, isFixed] = [this.#counts.get(id) ?? 0, hasFixedName(path)];
    if (stem === "*" && !isFixed) this.#counts.set(id, count + 1);
    const isLikeSiblings = count >= SIBLINGS_MIN && path.length - bare.length >= ID_CHARACTERS_MIN - 1;
    return isLikeSiblings && !stem.includes("*") ? { pattern: bare, isFixed: false } : { pattern, isFixed };
  }
}
