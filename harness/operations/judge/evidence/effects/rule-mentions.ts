/** Extracts the identifiers that a row from a rule can share with the requests of an operation. */
import type { Recorded } from "../../../../model/run/history.ts";
import { textWithIds } from "../../../../model/run/name-index.ts";
import type { RuleRows } from "../../../../model/run/owner-rules.ts";
import { isIdColumn } from "../../../../model/text/ids.ts";

export interface Mentions {
  /** The long words within operation markers and idempotency keys. */
  readonly names: ReadonlySet<string>;
  /** What a request acts on, such as `host 17` for the column `host_id` and the path `/hosts/17`. */
  readonly objects: ReadonlySet<string>;
  /** Parts of ids in requests and responses that are too long to be equal by chance. */
  readonly longIds: ReadonlySet<string>;
}

const LONG_WORD = /(?=[a-z]*\d)[a-z\d]{8,}/g;
/**
 * Matches a name and its value in a path, a query, a form, or JSON. The value is a lookahead, because it may also be
 * the name of the next pair.
 */
const PAIR = /([a-z][\w-]*)(?:\/|=|"\s*:\s*"?)(?=([\w-]+))/gi;

export function mentionsIn(found: readonly Pick<RuleRows, "rows" | "table">[]): Mentions {
  const cells = found.flatMap(({ rows, table }) =>
    rows
      .flatMap((row) => Object.entries(row))
      .flatMap(([name, value]) => (value ? { name: name === "id" && table ? `${table}_id` : name, value } : [])),
  );
  const words = new Set(cells.flatMap(({ value }) => longWordsIn(value)));
  const ids = cells.filter(({ name }) => isIdColumn(name));
  return {
    names: words,
    objects: new Set(ids.flatMap(({ name, value }) => objectOf(name, value))),
    longIds: words,
  };
}

/**
 * Extracts the identifiers from the attempts. Keeps only those in `wanted`, because an environment may have very many
 * attempts.
 */
export function mentionsOf(attempts: readonly Recorded[], wanted: Mentions): Mentions {
  const among = (kind: keyof Mentions, texts: readonly string[], wordsIn: (text: string) => readonly string[]) =>
    new Set([...new Set(texts)].flatMap(wordsIn).filter((word) => wanted[kind].has(word)));
  const names = attempts.map(({ attempt }) => `${attempt.reference} ${attempt.key ?? ""}`);
  const requests = attempts.map(({ attempt: { request } }) => `${request.path} ${request.body}`);
  const all = [...requests, ...attempts.map(({ outcome }) => textWithIds(outcome))];
  return {
    names: among("names", names, longWordsIn),
    objects: among("objects", requests, (text) => pairsIn(text).flatMap(([name, value]) => objectOf(name, value))),
    longIds: among("longIds", all, longWordsIn),
  };
}

function longWordsIn(text: string): readonly string[] {
  return text.toLowerCase().match(LONG_WORD) ?? [];
}

function pairsIn(text: string): readonly (readonly [string, string])[] {
  return [...text.matchAll(PAIR)].map(([, name = "", value = ""]) => [name, value]);
}

/** Normalises `hosts`, `host_id`, and `hostId` to one object name. A bare `id` names no object. */
function objectOf(name: string, value: string): readonly string[] {
  const thing = name
    .replace(/(^|_)(uu)?id$/i, "")
    .replace(/Id$/, "")
    .toLowerCase()
    .replaceAll(/[_-]/g, "")
    .replace(/(ie|e)?s$|[ey]$/, "");
  return thing === "" ? [] : [`${thing} ${value}`];
}
