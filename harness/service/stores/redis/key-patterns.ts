/**
 * Groups Redis keys by pattern. For example, `balance:42` and `balance:43` become two rows of the table `balance:*`.
 */
import { SUFFIXED_KEY } from "../../../model/run/suffixed-keys.ts";
import { UUID } from "../../../model/text/ids.ts";

const USUAL_KEY = "00000000-0000-0000-0000-000000000000";
const UUID_OR_HASH = new RegExp(`${UUID}|[0-9a-f]{24,}`, "i");
/**
 * Matches the fixed words that a programmer puts in a key. Anything else is data, and must not be written to the run's
 * history.
 */
const WORDS = /^[a-z_./{} -]{0,32}$/i;
/** A mixed-case word with more capitals than this counts as a random id, not as a camelCase name. */
const CAPITALS_MAX = 3;
/** A shorter word in the position of an id, such as `seq` or `total`, is not an id. */
const ID_LENGTH_MIN = 6;
/** Above this number of patterns, new keys are grouped by their first part only. */
const PATTERNS_MAX = 1_000;

export class KeyPatterns {
  /** The known patterns, each prefixed with the type of its keys. */
  readonly #known = new Set<string>();
  readonly #values: ReadonlySet<string>;

  /** `values` lists words from requests, such as a caller's name. They also count as data. */
  constructor(values: readonly string[]) {
    this.#values = new Set(values.map((value) => value.toLowerCase()));
  }

  patternOf(key: string, type: string): string {
    const parts = this.#partsOf(key);
    const isKnown = (pattern: string): boolean => this.#known.has(`${type} ${pattern}`);
    const own = joined(parts);
    if (isKnown(own)) return own;
    // A suffix that Idemproof sent counts as part of the idempotency key, unless the service adds the same suffix to
    // other keys.
    const likeUsual = SUFFIXED_KEY.test(key) ? [`${USUAL_KEY}$1`, USUAL_KEY] : [];
    const usual = likeUsual.map((one) => joined(this.#partsOf(key.replace(SUFFIXED_KEY, one)))).find(isKnown);
    if (usual !== undefined) return usual;
    // A short random id sometimes has no digit. So try each long part as an id, and look for a known pattern.
    const likeOthers = parts.flatMap((part, index) =>
      index > 0 && part.length >= ID_LENGTH_MIN ? joined(parts.with(index, "*")) : [],
    );
    const sibling = likeOthers.find(isKnown);
    if (sibling !== undefined) return sibling;
    if (this.#known.size >= PATTERNS_MAX) return parts.length > 1 ? joined([parts[0] ?? "", "*"]) : "*";
    this.#known.add(`${type} ${own}`);
    return own;
  }

  isData(part: string): boolean {
    return !isWords(part) || this.#values.has(part.toLowerCase());
  }

  #partsOf(key: string): readonly string[] {
    const [first = "", ...rest] = key.split(":");
    return [this.#firstPart(first), ...rest.map((part) => (this.isData(part) ? "*" : part))];
  }

  /**
   * Masks an id in the key's first segment. In a key without colons, such as `balance_42`, it holds both the name and
   * the id.
   */
  #firstPart(part: string): string {
    const [name = "", word = ""] = /^[a-z]+[-_./](.*)/i.exec(part) ?? [];
    if (isWords(part) && !this.#values.has(word.toLowerCase())) return part;
    const beforeId = part.slice(0, Math.max(0, part.search(UUID_OR_HASH)));
    const isNamed = /[-_./]$/.test(beforeId) && isWords(beforeId);
    if (isNamed) return `${beforeId}*`;
    return part.search(UUID_OR_HASH) === 0 ? "*" : `${name.slice(0, name.length - word.length)}*`;
  }
}

function isWords(part: string): boolean {
  const capitals = part.replace(/[^A-Z]/g, "").length;
  return WORDS.test(part) && (capitals <= CAPITALS_MAX || !/[a-z]/.test(part));
}

/** Joins the parts and merges adjacent wildcards, because an id, such as an IPv6 address, may contain colons. */
function joined(parts: readonly string[]): string {
  return parts
    .join(":")
    .replace(/\*(:+\*)+/g, "*")
    .replace(/::+\*/g, ":*");
}
