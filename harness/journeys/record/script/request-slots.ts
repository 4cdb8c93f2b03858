/** Rewrites each single value of a request: in its path, its query, its headers, and its body. */
import { parseJson } from "../../../core/json.ts";
import { asLiteral, type ScriptRequest } from "../../../model/run/script-plan.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";

export interface Slot {
  readonly kind: "path" | "header" | "field";
  /** For a segment of the path: the segment before it. */
  readonly name: string;
  readonly value: string;
}

/** Returns the name of the placeholder for a value, or undefined to keep the value. */
type Naming = (slot: Slot) => string | undefined;

/** `fetch` sets these itself, or they belong to the address and the moment of the recording. */
const OF_TRANSPORT =
  /^(host|connection|keep-alive|expect|upgrade|origin|referer|user-agent|accept-(encoding|language)|content-(length|encoding)|transfer-encoding|sec-.*|if-none-match)$/;
const JSON_TOKEN = /("(?:[^"\\]|\\.)*")(\s*:)?|-?\d[\d.eE+-]*/g;
/** An id or a token inside a longer text, such as a GraphQL query. */
const LONG_WORD = /[\w-]{16,}/g;

export function withPlaceholders(request: HttpRequest, nameOf: Naming): ScriptRequest {
  const placeholder = (slot: Slot): string | undefined => {
    const name = slot.value === "" ? undefined : nameOf(slot);
    return name && `{{${name}}}`;
  };
  const inText = (text: string): string =>
    asLiteral(text).replace(LONG_WORD, (value) => placeholder({ kind: "field", name: "", value }) ?? value);
  const inPairs = (text: string, separator: string, decode: (text: string) => string): string =>
    text
      .split(separator)
      .map((pair) => {
        const [, name = "", value = ""] = /^([^=]*)=(.*)$/s.exec(pair) ?? [];
        const filled = placeholder({ kind: "field", name: decode(name), value: decode(value) });
        return filled ? `${asLiteral(name)}=${filled}` : inText(pair);
      })
      .join(separator);
  const inJson = (text: string): string => {
    let name = "";
    return text.replace(JSON_TOKEN, (token, quoted?: string, colon?: string) => {
      const value = quoted ? String(parseJson(quoted)) : token;
      if (colon) name = value;
      const filled = colon ? undefined : placeholder({ kind: "field", name, value });
      return filled ? (quoted ? `"${filled}"` : filled) : inText(token);
    });
  };
  const inHeader = (name: string, text: string): string => {
    if (name === "cookie") return inPairs(text, "; ", String);
    if (/key/.test(name) && text.includes(", "))
      return text
        .split(", ")
        .map((one) => inHeader(name, one))
        .join(", ");
    const [, start = "", value = "", end = ""] = /^(\w+ |")?(.*?)("?)$/.exec(text) ?? [];
    return start + (placeholder({ kind: "header", name, value }) ?? asLiteral(value)) + end;
  };
  const [path = "", ...query] = request.path.split("?");
  const segments = path
    .split("/")
    .map((one, at, all) => placeholder({ kind: "path", name: all[at - 1] ?? "", value: decoded(one) }) ?? inText(one));
  const headers = Object.entries(request.headers).filter(
    ([name, value]) => !OF_TRANSPORT.test(name) && value !== "*/*",
  );
  const text = request.body;
  const isForm = request.headers["content-type"]?.includes("urlencoded");
  const body = isForm ? inPairs(text, "&", decoded) : parseJson(text) ? inJson(text) : inText(text);
  return {
    method: request.method,
    path: [segments.join("/"), ...query.map((one) => inPairs(one, "&", decoded))].join("?"),
    headers: Object.fromEntries(headers.map(([name, value]) => [name, inHeader(name, value)])),
    ...(body !== "" && { body }),
  };
}

function decoded(text: string): string {
  return new URLSearchParams(`text=${text}`).get("text") ?? text;
}
