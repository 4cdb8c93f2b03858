/**
 * A history keeps only the beginning of a long response, but its ids may be anywhere. The outline is the same JSON with
 * a hash in place of each long text and of each part that does not fit. Equal outlines mean equal documents.
 */
import { createHash } from "node:crypto";
import { isDeeperThan, JSON_DEPTH_MAX } from "../../core/depth.ts";
import { isContainer, parseJsonWithIds } from "../../core/json.ts";
import { OF_A_RESULT } from "../../model/target/english-words.ts";

/**
 * A longer string cannot be an id, and is replaced by its hash. It is never truncated, because redaction would miss
 * part of a secret.
 */
const TEXT_CHARACTERS_MAX = 256;
/** Increasingly strict limits for shortening the JSON. The first one that gives a short enough outline is used. */
const LIMITS = [
  { depth: 12, items: 5, members: 200 },
  { depth: 6, items: 1, members: 40 },
  { depth: 3, items: 1, members: 10 },
  { depth: 1, items: 1, members: 10 },
];

/** Returns undefined if the text is not a JSON object or array, or if no outline fits into `charactersMax`. */
export function outlineOf(text: string, charactersMax: number): string | undefined {
  const document = parseJsonWithIds(text);
  if (!isContainer(document) || isDeeperThan(document, JSON_DEPTH_MAX)) return undefined;
  for (const limits of LIMITS) {
    const outline = JSON.stringify(pruned(document, limits));
    if (outline.length <= charactersMax) return outline;
  }
  return undefined;
}

function pruned(value: unknown, limits: (typeof LIMITS)[number]): unknown {
  if (!isContainer(value)) return String(value).length > TEXT_CHARACTERS_MAX ? hashOf(value) : value;
  const { depth, items, members } = limits;
  if (depth === 0) return hashOf(value);
  const inner = (one: unknown) => pruned(one, { ...limits, depth: depth - 1 });
  if (Array.isArray(value))
    return [...value.slice(0, items).map(inner), ...(value.length > items ? [hashOf(value.slice(items))] : [])];
  const entries = Object.entries(value);
  const rankOf = (name: string): number => (OF_A_RESULT.test(`/${name}`) ? 0 : 1);
  if (entries.length > members) entries.sort(([one], [other]) => rankOf(one) - rankOf(other));
  const kept = Object.fromEntries(entries.slice(0, members).map(([name, one]) => [name, inner(one)]));
  return entries.length > members ? { ...kept, "…": hashOf(entries.slice(members)) } : kept;
}

/** The placeholder for an omitted value. It contains a space, so that it is never mistaken for an id. */
function hashOf(value: unknown): string {
  return `(omitted ${createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 16)})`;
}
