/** Splits a request into the parts that an experiment can change: headers, fields, and ids in the path. */

import {
  type BodyField,
  bodyFieldsOf,
  partFieldsOf,
  queryFieldsOf,
} from "../../../http/actions/request/body-fields.ts";
import { changed, headersOf, withReplaced } from "../../../http/actions/request/exact-request.ts";
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../../model/run/usual-names.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { mayNameId } from "../../../model/text/ids.ts";

/** HTTP clients and proxies set these headers by themselves. */
const OF_TRANSPORT =
  /^(host|connection|origin|referer|user-agent|date|te|dnt|expect|pragma|priority|cache-control|(accept|content-|sec-|if-|upgrade|transfer-|x-forwarded-|x-requested-).*)$/i;
/** The minimum length at which two equal values in a request are copies of one id. */
export const DISTINCT_CHARACTERS = 8;

export interface RequestPart {
  readonly place: "header" | "field" | "path";
  /** The name of the header or field. For an id in the path, it is the segment before the id. */
  readonly name: string;
  readonly value: unknown;
  /** Sets this part in the request, or in a copy of it. */
  readonly setIn: (request: HttpRequest, value: unknown) => HttpRequest;
}

/** `route` tells which segments of the path are ids. */
export function partsOf(request: HttpRequest, route: string): readonly RequestPart[] {
  return [...headerParts(request), ...fieldParts(request), ...pathParts(request, route)];
}

export function partInWords({ place, name }: RequestPart): string {
  return place === "path" ? "path" : `\`${name}\``;
}

/** Gives a part another id. A long id is replaced everywhere, because the body may repeat the id of a header. */
export function withId(request: HttpRequest, { value, setIn }: RequestPart, id: string): HttpRequest {
  const own = setIn(request, typeof value === "number" ? Number(id) : id);
  return String(value).length < DISTINCT_CHARACTERS ? own : withReplaced(own, String(value), id);
}

export function headerParts(request: HttpRequest): readonly RequestPart[] {
  return headersOf(request)
    .filter(([name]) => !OF_TRANSPORT.test(name))
    .map(([name, text]) => ({
      place: "header",
      name,
      value: text.replaceAll('"', ""),
      setIn: (copy, value) => {
        const quoted = text.startsWith('"') ? `"${value}"` : String(value);
        return changed(copy, { headers: headersOf(copy).map((one) => (one[0] === name ? [name, quoted] : one)) });
      },
    }));
}

function fieldParts(request: HttpRequest): readonly RequestPart[] {
  const fieldsIn = (one: HttpRequest): readonly BodyField[] => [
    ...bodyFieldsOf(one),
    ...partFieldsOf(one),
    ...queryFieldsOf(one),
  ];
  return fieldsIn(request)
    .filter(({ value }) => typeof value !== "object")
    .map(({ name, value }) => ({
      place: "field",
      name,
      value,
      setIn: (copy, other) =>
        fieldsIn(copy)
          .find((one) => one.name === name)
          ?.set(other) ?? copy,
    }));
}

function pathParts(request: HttpRequest, route: string): readonly RequestPart[] {
  const segmentsOf = ({ path }: HttpRequest): readonly string[] => path.replace(/\?.*/s, "").split("/");
  const names = (route.split(" ")[1] ?? "").split("/");
  return segmentsOf(request).flatMap((value, at): RequestPart | [] => {
    if (names[at] !== ":id") return [];
    const setIn = (copy: HttpRequest, other: unknown): HttpRequest =>
      changed(copy, { path: copy.path.replace(/^[^?]*/, () => segmentsOf(copy).with(at, String(other)).join("/")) });
    return { place: "path", name: names[at - 1] ?? "", value, setIn };
  });
}

/** The amounts and counts in the fields of a request: a stored number moves by them or their double, or their name says so. */
export function quantitiesOf({
  request,
  changes = [],
}: {
  readonly request: HttpRequest;
  readonly changes?: readonly StateChange[];
}): readonly number[] {
  const moves = new Set(
    changes.flatMap(({ cells, was = {} }) =>
      Object.keys(was).map((column) => Math.abs(Number(cells[column]) - Number(was[column] ?? Number.NaN))),
    ),
  );
  return fieldParts(request).flatMap(({ name, value }) => {
    const size = Number(value);
    const isBooked = size > 1 && !mayNameId(name) && (moves.has(size) || moves.has(2 * size));
    return isNumeric(String(value)) && (isBooked || isNamedAsQuantity(name)) ? size : [];
  });
}
