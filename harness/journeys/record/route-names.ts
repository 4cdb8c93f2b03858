/** Names the route of a recorded request, in the same way in each run. */

import { unescape as percentDecoded } from "node:querystring";
import { fieldsOf } from "../../http/actions/request/exact-request.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { type Checkpoint, changedRows, tablesIn } from "../play/state/checkpoint.ts";
import type { Exchanged } from "./record-test.ts";

const VERSION = /^(v\d[a-z\d.]{0,8}|\d\.\d|\d{4}-\d\d(-\d\d)?|oauth2|2fa|3ds|s3|i18n|b2[bc])$/;
/** Matches a version at the end of a literal path segment, as in `ship-v2`. */
export const VERSION_SUFFIX = /(?<=\p{L}{2})[-_.,:;]v\d{1,2}$/u;
const ID_SHAPE = /[\d%@]|^(?=.*[a-z])(.*[A-Z]){4}/;
/** The first field of a GraphQL operation, after its alias. */
const GRAPHQL_FIELD = /^\s*(?:mutation|query)?[^{]*\{\s*(?:\w+\s*:\s*)?(\w+)/;

/** Says whether a word of a path is an id. `before`: the part of the path before it. */
export type IsIdWord = (word: string, before: string) => boolean;

type Exchange = Pick<Exchanged, "before" | "settled">;
type Item = Exchange & Pick<Exchanged, "request" | "way">;

/**
 * Decides whether a path segment that equals a primary key is an id, since a fixed segment such as `billing` can equal
 * one too. The segment is an id if the path names its table, if the request changes its row, or if an earlier request
 * inserted only that row there.
 */
export function idWordsOf(exchange: Exchange, earlier: readonly Exchange[]): IsIdWord {
  const tablesWith = (word: string, state: Checkpoint): readonly string[] =>
    [...tablesIn(state)].flatMap(([place, { rows }]) => (rows.has(word) ? place : []));
  return (word, before) =>
    tablesWith(word, exchange.settled).some((place) => {
      const rowsIn = (state: Checkpoint) => tablesIn(state).get(place)?.rows;
      const hasMade = ({ before, settled }: Exchange): boolean =>
        !rowsIn(before)?.has(word) &&
        rowsIn(settled)?.has(word) === true &&
        rowsIn(settled)?.size === (rowsIn(before)?.size ?? 0) + 1;
      const [was, is] = [exchange.before, exchange.settled].map((state) => JSON.stringify(rowsIn(state)?.get(word)));
      return namesTable(before, place) || was !== is || earlier.some(hasMade);
    });
}

/**
 * Finds the words that select one of several rows, such as `mug` in `PUT /cart/items/mug`. The request stores such a
 * word in a row that it changes. The word is also a primary key, or other requests run the same statements with
 * another word. A POST is left out, because its last word often names an action that it stores, such as `deposit`.
 */
export function itemWordsOf(exchange: Item, all: readonly Item[]): IsIdWord {
  const { request, before, settled, way } = exchange;
  const own = segmentsOf(request);
  return (word) => {
    if (["POST", "GET"].includes(request.method)) return false;
    const namesRow = changedRows(before, settled).some((row) =>
      Object.values(row.before ?? row.after ?? {}).includes(word),
    );
    const hasOtherWord = (other: Item): boolean => {
      const theirs = segmentsOf(other.request);
      const isAlike = other.way === way && other.request.method === request.method && theirs.length === own.length;
      return isAlike && own.every((segment, at) => (segment === word) !== (segment === theirs[at]));
    };
    return namesRow && (keyWordsOf(before)(word, "") || all.some(hasOtherWord));
  };
}

/** Finds the path segments that equal the primary key of any row. */
export function keyWordsOf(state: Checkpoint): IsIdWord {
  return (word) => [...tablesIn(state).values()].some(({ rows }) => rows.has(word));
}

/** Names a request's route, such as `POST /orders/:id/ship` or `POST /graphql createOrder`. `tokens` are secret path segments. */
export function routeOf(request: HttpRequest, isIdWord: IsIdWord, tokens: readonly string[] = []): string {
  const isId = (part: string, index: number, parts: readonly string[]): boolean => {
    if (tokens.map(withLetters).includes(part)) return true;
    if (ID_SHAPE.test(part.replace(VERSION_SUFFIX, ""))) return !VERSION.test(part);
    return index > 1 && part !== "" && isIdWord(part, parts[index - 1] ?? "");
  };
  const path = segmentsOf(request).map((part, index, parts) => (isId(part, index, parts) ? ":id" : part));
  const fields = fieldsOf(request);
  const operation = fields.has("/jsonrpc")
    ? fields.get("/method")
    : (GRAPHQL_FIELD.exec(fields.get("/query") ?? "")?.[1] ?? fields.get("/operationName"));
  return [request.method, path.join("/"), ...(operation ? [operation] : [])].join(" ");
}

export function segmentsOf({ path }: HttpRequest): readonly string[] {
  return path.replace(/\?.*/s, "").split("/").map(withLetters);
}

/**
 * Decodes percent-encoded letters, such as `%C3%A9` for `é`. Other escapes, such as `%40`, stay encoded, because they
 * suggest that the segment is a parameter's value and not a fixed word.
 */
function withLetters(segment: string): string {
  return segment.replace(/(%[89a-f][\da-f])+/gi, (escaped) => {
    const text = percentDecoded(escaped);
    return /^[\p{L}\p{M}]+$/u.test(text) ? text : escaped;
  });
}

/** Whether a path segment refers to a table, as `gift-cards` does to `shop_giftcard`. */
function namesTable(part: string, table: string): boolean {
  const stemOf = (name: string): string => name.toLowerCase().replace(/[\W_]|(ies|es|s|y|e)$/g, "");
  return stemOf(part).length > 2 && stemOf(table).endsWith(stemOf(part));
}
