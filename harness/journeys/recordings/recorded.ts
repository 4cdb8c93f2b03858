/** The common format for requests from a HAR file, a Postman collection, an `.http` file, or a live recording. */

import { unescape as percentDecoded } from "node:querystring";
import { parseJson } from "../../core/json.ts";
import { inLayout } from "../../core/payload-text.ts";
import type { Reply, Source } from "../../http/actions/offers.ts";
import { type Cookies, cookiesSentIn } from "../../http/cookies.ts";
import { isTooDeep, TOO_DEEP } from "../../http/samples/body-depth.ts";
import type { Sample } from "../../http/samples/sample.ts";
import type { Upload } from "../../model/target/journeys.ts";
import type { Headers } from "../../model/target/operation.ts";
import { formJson } from "../../model/target/payload-form.ts";
import { literal } from "../../service/openapi/document.ts";

export interface Recorded {
  /** The host with its port. Empty if the request names none. */
  readonly host: string;
  /** The request may contain secrets, and `{{name}}` for a value that only a response can give. */
  readonly request: Sample;
  readonly cookies: Cookies;
  /** True if the body was sent as multipart/form-data. */
  readonly isMultipart: boolean;
  /** The files of a multipart form, if their bytes are known. */
  readonly uploads?: readonly Upload[] | undefined;
  readonly reply?: Reply | undefined;
  /** When the request was sent, if the file records it. */
  readonly atMs?: number | undefined;
  /** The variables that a script sets from the response, each with its location in that response. */
  readonly captures?: Readonly<Record<string, Source>> | undefined;
  /** The request's variables that a pre-request script computes. */
  readonly computed?: readonly string[];
  /** Why the request cannot be sent. */
  readonly problem?: string | undefined;
}

export interface Recording {
  readonly requests: readonly Recorded[];
  /** The initial values that the file gives to variables, before any script sets them. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** Values that the file itself marks as secret. */
  readonly secrets?: readonly string[];
}

export type Pairs = readonly (readonly [name: string, value: string])[];

export interface RawRequest extends Pick<Recorded, "reply" | "captures" | "problem" | "uploads" | "atMs"> {
  readonly method: string;
  readonly url: string;
  readonly headers: Pairs;
  /** The body, decompressed if possible, or the fields of a form. */
  readonly body: string | Pairs;
}

export const UPLOADS = "it uploads a file, which a target file cannot do";

/**
 * Headers that a browser, tool, or proxy adds automatically. They are dropped, since some refer to the user's machine
 * or an earlier response.
 */
const OF_THE_CLIENT =
  /^(:.*|host|alt-used|connection|keep-alive|te|expect|upgrade.*|transfer-encoding|content-(length|encoding)|accept-.*|user-agent|origin|referer|cookie|sec-.*|priority|dnt|pragma|cache-control|if-.*|via|forwarded|x-forwarded-.*|x-real-ip|proxy-.*|postman-token|trace(parent|state)|baggage|sentry-trace|x-(b3|datadog)-.*)$/;
const ADDRESS = /^(?:[^/?#]+:\/\/)?(?:([^/?#]*)@)?([^/?#]*)([^#]*)/i;
/** Control characters, and the replacement character for invalid UTF-8. */
const NO_TEXT = /[^\P{Cc}\s]|\ufffd/u;
const LOOPBACK = /^(127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?=:|$)/;

export function recorded({ method, url, headers: pairs, body: content, ...rest }: RawRequest): Recorded {
  const [, user, host = "", target = ""] = ADDRESS.exec(url.trim()) ?? [];
  const all = headersOf([...(user ? [["authorization", basic(percentDecoded(user))] as const] : []), ...pairs]);
  const { "content-type": type = "", accept = "*/*", ...others } = all;
  const { problem, ...body } = bodyOf(content, type);
  const isUsual = body.isForm || body.body === "" || /^(application\/json\s*(;|$)|$)/i.test(type);
  const headers = Object.entries({
    ...others,
    ...(!isUsual && { "content-type": type }),
    // Keeps a specific `accept` header, because some frameworks respond with HTML unless the client asks for JSON.
    ...(!/\*\/\*|html/.test(accept) && { accept }),
  }).filter(([name, value]) => !OF_THE_CLIENT.test(name) && /^[\w.-]+$/.test(name) && value !== "");
  const isEncoded = "content-encoding" in all && typeof content === "string" && NO_TEXT.test(content);
  return {
    ...rest,
    host: host.toLowerCase().replace(LOOPBACK, "localhost"),
    request: {
      method: method.trim().toUpperCase(),
      path: literal(
        target.replace(/^\/*/, "/").replaceAll(/[^!-~]+/gu, (text) => encodeURI(Buffer.from(text).toString())),
      ),
      headers: Object.fromEntries(headers.map(([name, value]) => [name, literal(value)])),
      ...body,
      body: isEncoded ? "" : literal(body.body),
    },
    cookies: cookiesSentIn(all),
    isMultipart: /^multipart\/form-data/i.test(type),
    problem: rest.problem ?? (isEncoded ? "its body is compressed, and cannot be read" : problem),
  };
}

/**
 * Converts header pairs to a map, and joins repeated headers. Cookies are joined with `;`, because HTTP/2 sends each as
 * a separate header.
 */
export function headersOf(pairs: Pairs): Headers {
  const headers = new Map<string, string>();
  for (const [written, text] of pairs) {
    const name = written.trim().toLowerCase();
    const values = [headers.get(name) ?? [], text.trim().split(/\r?\n/)].flat();
    headers.set(name, values.join(name === "cookie" ? "; " : ", "));
  }
  return Object.fromEntries(headers);
}

export function basic(userAndPassword: string): string {
  return `Basic ${Buffer.from(userAndPassword).toString("base64")}`;
}

function bodyOf(content: string | Pairs, type: string): Pick<Sample, "body" | "isForm"> & { problem?: string } {
  if (typeof content !== "string") return formOf(content);
  const text = content.trim();
  const [, boundary] = /^multipart\/.*boundary="?([^";]+)/i.exec(type) ?? [];
  if (boundary !== undefined) return partsOf(content, boundary);
  if (/[\0\ufffd]/.test(text)) return { body: "", problem: "its body is not text" };
  if (isTooDeep(text)) return { body: "", problem: `its body is ${TOO_DEEP}` };
  if (parseJson(text) !== undefined) return { body: inLayout(text, { isReversed: false, indent: "" }) };
  const isForm = /urlencoded/i.test(type) || (type === "" && /^[\w%.[\]-]+=/.test(text));
  if (isForm) return formOf([...new URLSearchParams(text.replaceAll(/\s*\n\s*/g, ""))]);
  // Drops invalid JSON, because its secrets cannot be found without parsing its fields.
  if (text !== "" && /^(application\/.*json|$)/i.test(type) && !text.startsWith("<"))
    return { body: "", problem: "its body is not valid JSON" };
  return { body: text };
}

function partsOf(text: string, boundary: string): ReturnType<typeof bodyOf> {
  const parts = text
    .split(`--${boundary}`)
    .map((part) => /^(.*?)\r?\n\r?\n(.*?)\r?\n?$/s.exec(part.trimStart()))
    .filter((part) => part !== null);
  const texts = parts.filter(([, head = ""]) => !/filename\*?=/i.test(head));
  const form = formOf(
    texts.map(([, head = "", value = ""]) => [/\bname="?([^";\r\n]*)/i.exec(head)?.[1] ?? "", value]),
  );
  return texts.length < parts.length ? { ...form, problem: UPLOADS } : form;
}

function formOf(fields: Pairs): Pick<Sample, "body" | "isForm"> {
  return fields.length === 0 ? { body: "" } : { body: formJson(fields), isForm: true };
}
