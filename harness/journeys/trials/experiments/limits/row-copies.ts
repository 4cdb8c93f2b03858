/** Simulates earlier requests by copying the row that one such request has inserted. */

import { createHash } from "node:crypto";
import { isId } from "../../../../http/actions/origins.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { startsWithDate } from "../../../../model/text/dates.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { type Changes, isSharedRow } from "./moves.ts";

/** Added to a numeric id, such as `user_id`, so that a copied row refers to an id that no request uses. */
const UNUSED_IDS = 1_000_000;
const ITEM_PART = /\d{4}-\d\d-\d\d[\d:.+TZ -]*|(?<!\\)[\w.-]+/g;
const FRESH_CHARACTERS = 10;

/**
 * Returns a function that copies a row which the first of two racing requests inserts. A copy keeps the values that
 * both requests write, such as the course of two enrolments. If both requests use the same route (`isOneRoute`), each
 * copy gets a new value in the text columns in which the two requests differ, such as an email address.
 */
export function copierOf(row: ChangedRow, changes: Changes, isOneRoute: boolean): (nth: number) => Row {
  const { place, table, after = {} } = row;
  if (isSharedRow(row, changes)) return () => after;
  const ofPlace = (rows: readonly ChangedRow[]) => rows.filter((one) => one.place === place && one.after);
  const [ours, theirs, both] = [ofPlace(changes.ours), ofPlace(changes.theirs), ofPlace(changes.both ?? [])];
  const added = changes.ours.filter(({ before }) => !before);
  const renewals = Object.entries(after).flatMap(([column, text]): (readonly [string, (nth: number) => string])[] => {
    if (text === null || startsWithDate(text)) return [];
    const countIn = (rows: readonly ChangedRow[]) => rows.filter((one) => one.after?.[column] === text).length;
    const isUnique = [...table.key, ...(table.unique ?? [])].includes(column);
    const isReference = table.types?.[column] === "id" || isId(column);
    const parent = added.find(({ id }) => id === text);
    // Detect a serial number, such as an invoice number. Alone, each request gets 7. In sequence, they get 7 and 8.
    const isNext = both.length > ours.length && countIn(theirs) > 0 && countIn(both) === countIn(ours);
    const differs = theirs.length > 0 ? isNext || countIn(theirs) === 0 : isUnique && !isReference;
    const isKey = table.key.join() === column;
    if (!isKey && !differs) return [];
    if (/^\d+$/.test(text)) {
      if (!isUnique && !isReference) return [];
      const isSerial = isKey ? !row.before && (theirs.length === 0 || countIn(theirs) > 0) : isNext;
      const stride = isKey || !parent || !isReference ? ours.length : 1;
      return [[column, (nth) => String(BigInt(text) + BigInt((isSerial ? 0 : UNUSED_IDS) + nth * stride))]];
    }
    const isName = isUnique || isReference || (isOneRoute && /^[\w@.+-]*[a-z][\w@.+-]{2,}$/i.test(text));
    return isName ? [[column, (nth) => freshText(text, nth)]] : [];
  });
  return (nth) => ({ ...after, ...Object.fromEntries(renewals.map(([column, at]) => [column, at(nth)])) });
}

/**
 * Finds the columns that name a row's owner, such as `user_id`: foreign keys in which the two requests' rows differ.
 */
export function ownersOf({ place, table, after = {} }: ChangedRow, { ours, theirs }: Changes): Row {
  const others = theirs.filter((one) => one.place === place);
  const isOwner = ([column, text]: readonly [string, string | null]): boolean => {
    const isReference = table.types?.[column] === "id" || isId(column);
    const isUnique = [...table.key, ...(table.unique ?? [])].includes(column);
    const isNew = ours.some(({ before, id }) => !before && id === text && !/^\d+$/.test(id));
    return isReference && !isUnique && !isNew && others.every((one) => one.after?.[column] !== text);
  };
  return others.length === 0 ? {} : Object.fromEntries(Object.entries(after).filter(isOwner));
}

/**
 * Copies an item that the first request has added to a stored list. The copy keeps the words and numbers that the
 * second request's item (`other`) has too, and gets new values for the rest.
 */
export function itemCopy(item: string, other: string, nth: number): string {
  const common: readonly string[] = other.match(ITEM_PART) ?? [];
  return item.replace(ITEM_PART, (part, at: number) => {
    if (common.includes(part) || startsWithDate(part) || item.startsWith('":', at + part.length)) return part;
    if (/^\d+$/.test(part)) return String(BigInt(part) + BigInt(UNUSED_IDS + nth));
    return /^(true|false|null|-?[\d.]+)$/.test(part) ? part : freshText(part, nth);
  });
}

/**
 * Replaces the end of a text with hex digits for the nth copy of a row, so a UUID stays a valid UUID.
 * The same input gives the same result, so foreign keys between copied rows still match.
 */
function freshText(text: string, nth: number): string {
  const digits = createHash("sha256").update(`${text} ${nth}`).digest("hex");
  return text.slice(0, -FRESH_CHARACTERS) + digits.slice(0, FRESH_CHARACTERS);
}
