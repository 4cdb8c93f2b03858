/** Finds the differences between two requests. */
import type { HttpRequest } from "../../model/target/operation.ts";

export interface ChangedField {
  readonly name: string;
  readonly from: string;
  readonly to: string;
}

/** Returns the top-level fields that differ between two JSON bodies, or null if a body is not a JSON object. */
export function changedFields(
  one: Pick<HttpRequest, "body">,
  other: Pick<HttpRequest, "body">,
): readonly ChangedField[] | null {
  const [before, after] = [fieldsOf(one.body), fieldsOf(other.body)];
  if (before === null || after === null) return null;
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) => {
    const [from, to] = [before.get(name) ?? "left out", after.get(name) ?? "left out"];
    return from === to ? [] : [{ name, from, to }];
  });
}

/** Matches a JSON field in the source text, because parsing would round long numbers. */
const FIELD = /"((?:[^"\\]|\\.)*)"\s*:\s*("(?:[^"\\]|\\.)*"|[^\s,{}[\]"]+|\{[^{}]*\}|\[[^[\]]*\])/g;

function fieldsOf(body: string): ReadonlyMap<string, string> | null {
  const text = body.trim();
  if (!text.startsWith("{") || !text.endsWith("}")) return null;
  return new Map(
    [...text.slice(1, -1).matchAll(FIELD)].map(([, name = "", value = ""]) => [name, value.replace(/^"|"$/g, "")]),
  );
}

/** Headers that only the later request has, apart from signatures, traces, and Idemproof's control headers. */
export function addedHeaders(one: HttpRequest, other: HttpRequest): readonly string[] {
  const isPlain = (name: string): boolean => /^(lab-|traceparent|tracestate|baggage|x-request-id)/.test(name);
  return Object.keys(other.headers).filter((name) => !(name in one.headers) && !isPlain(name));
}

/** Whether the old and new values become equal when parsed as 64-bit floats or rounded to integers. */
export function isRounded({ from, to }: ChangedField): boolean {
  return (
    /^-?[\d.]+$/.test(from) &&
    /^-?[\d.]+$/.test(to) &&
    [Math.round, Math.trunc].some((round) => round(Number(from)) === round(Number(to)))
  );
}
