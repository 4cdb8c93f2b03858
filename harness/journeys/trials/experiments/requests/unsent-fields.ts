/**
 * Guesses optional request fields that the test omits, such as `capture`. A candidate is a column of an inserted row
 * that the request does not send, and whose name the source code reads as a field.
 */

import { isMap, parseJson, pointerTo } from "../../../../core/json.ts";
import { withValue } from "../../../../core/payload-text.ts";
import { snakeCased } from "../../../../core/snake-cased.ts";
import { type BodyField, bodyFieldsOf } from "../../../../http/actions/request/body-fields.ts";
import { bodyTextOf, changed } from "../../../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { isSecretOrCardField } from "../../../../model/text/secret-names.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { leafOf, nextValue } from "./other-values.ts";
import { copyOf } from "./variants.ts";

/** Such columns come last. */
const SET_BY_SERVICE = /(^|_)(id|at|by|key|status|state|attempts|error|version)$/;
const DEFAULT = /^([a-z_]{0,16}|[01])$/i;

/** Lists the optional fields that the request seems to omit, each with the default value that the service stored. */
export function unsentFieldsOf(route: JourneyRoute): readonly BodyField[] {
  const { request, before, settled } = route.request;
  if (!isMap(parseJson(bodyTextOf(request)))) return [];
  const sent = bodyFieldsOf(request).flatMap(({ name }) => name.split("/").map(leafOf));
  const { records } = route.run;
  const texts = route.service.target.texts?.() ?? [];
  const rows = changedRows(before, settled).filter((row) => !row.before && !records.includes(row.place));
  const cells = new Map(
    rows
      .flatMap(({ table, after = {} }) =>
        Object.entries(cellsOf(after)).filter(([column]) => !table.key.includes(column)),
      )
      .map(([column, cell]) => [leafOf(column), cell]),
  );
  const fields = [...cells].flatMap(([column, cell]): BodyField | [] => {
    if (isSecretOrCardField(column) || !DEFAULT.test(cell ?? "")) return [];
    const stem = column.replace(/^is_|e?d$|\W/g, "").replaceAll("_", "_?");
    const word = `(?:is_?)?${stem}e?d?`;
    // Look for the word first. A lookbehind at each position of the code would take ten times as long.
    const read = new RegExp(
      `(?=${word})(?:(?<=["']|(?:body|params|input|payload|data|req\\w*)\\.)${word}\\b(?! \\w)|(?<=[{,]\\s*|^ +)${word}(?=\\??:| = |[\\w ,]*\\} =))`,
      "im",
    );
    const name = texts.map(({ text }) => read.exec(text)?.[0]).find(Boolean);
    if (name === undefined || sent.includes(snakeCased(name))) return [];
    return { name, value: typed(cell), set: (value) => withField(request, name, value) };
  });
  const rankOf = ({ name }: BodyField): number => Number(SET_BY_SERVICE.test(snakeCased(name)));
  return fields.sort((one, other) => rankOf(one) - rankOf(other));
}

export function withUnknownField(one: JourneyRequest): FixedRequest {
  return copyOf(one, "with an unknown field", withField(one.request, "idemproof", "x"));
}

/** Sends another value in each of these fields at once. */
export function withAllChanged(one: JourneyRequest, fields: readonly BodyField[]): FixedRequest {
  const request = fields.reduce((all, { name, value }) => withField(all, name, nextValue(value)), one.request);
  return copyOf(one, "with further fields", request);
}

function withField(request: HttpRequest, name: string, value: unknown): HttpRequest {
  return changed(request, { body: Buffer.from(withValue(bodyTextOf(request), pointerTo(name), value)) });
}

function typed(cell: string | null): unknown {
  if (/^(t|f|true|false)$/.test(cell ?? "")) return cell?.startsWith("t");
  return isNumeric(cell) ? Number(cell) : cell || "x";
}
