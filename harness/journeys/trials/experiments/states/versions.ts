/** Finds the values of a request that belong to an optimistic lock. */

import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { isDistinct } from "../../../../http/actions/value-sources.ts";
import { epochMsOf, WHOLE_TIME } from "../../../../model/text/dates.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";

/** A version that a request sends for an optimistic lock, with the stored cell that it must equal. */
export interface StoredVersion {
  readonly use: Use;
  readonly row: ChangedRow;
  readonly column: string;
}

/** Maps each precondition header of RFC 9110 to the response header that supplies its value. */
export const VALIDATORS = new Map([
  ["if-match", "etag"],
  ["if-unmodified-since", "last-modified"],
]);

const LAST_NUMBER = /\d+(?=\D*$)/;

/**
 * Guesses which values of a request are versions.
 * An experiment must confirm each guess, because a quantity of 1 may equal the stored version by chance.
 */
export function versionsAmong(uses: readonly Use[], rows: readonly ChangedRow[]): readonly StoredVersion[] {
  return rows.flatMap((row) =>
    Object.entries(row.before ?? {}).flatMap(([column, was]) => {
      const now = row.after?.[column];
      if (!was || !now || was === now) return [];
      const repeats = ({ recorded, slot }: Use): boolean => {
        if (WHOLE_TIME.test(was)) return WHOLE_TIME.test(recorded) && epochMsOf(recorded) === epochMsOf(was);
        if (isDistinct(was)) return recorded.includes(was);
        const number = slot.kind === "header" ? LAST_NUMBER.exec(recorded)?.[0] : recorded.replace(/^v/, "");
        return Number(now) === Number(was) + 1 && number === was;
      };
      return uses.filter(repeats).map((use) => ({ use, row, column }));
    }),
  );
}

/** Converts the stored version `now` to the format in which the request sent the recorded version. */
export function spelled({ use: { recorded }, row, column }: StoredVersion, now: string): string {
  const was = row.before?.[column] ?? "";
  if (now === was) return recorded;
  if (recorded === was) return now;
  if (!WHOLE_TIME.test(was)) return recorded.replace(isDistinct(was) ? was : LAST_NUMBER, () => now);
  const ms = epochMsOf(now) + Number((/\.(\d{1,3})/.exec(now)?.[1] ?? "").padEnd(3, "0"));
  const micros = /\.\d{4}/.test(recorded) ? (/\.\d{3}(\d+)/.exec(now)?.[1] ?? "").padEnd(3, "0") : "";
  if (!recorded.includes(":")) return String(ms).slice(0, recorded.length);
  return new Date(ms).toISOString().replace("Z", micros + (recorded.endsWith("+00:00") ? "+00:00" : "Z"));
}
