/** Reads a HAR file (HTTP Archive 1.2), as browsers and proxies export it. */

import { unescape as percentDecoded } from "node:querystring";
import { valueAt } from "../../../core/json.ts";
import type { Reply } from "../../../http/actions/offers.ts";
import { contentIn } from "../../../http/actions/request/request-content.ts";
import { slotsOf } from "../../../http/actions/slots.ts";
import { CSRF_NAME } from "../../../model/text/secret-names.ts";
import { listOf } from "../../../service/openapi/document.ts";
import { headersOf, type Pairs, type Recorded, type Recording, recorded, UPLOADS } from "../recorded.ts";

/** Reads a body that was saved beside the HAR file. Returns null if that file is missing. */
export type Attached = (name: string) => string | null;

const LOST_BODY = "the HAR file does not hold its body: export it with content, or use --record";

export function harRecording(entries: readonly unknown[], attached: Attached): Recording {
  const web = entries.filter((entry) => /^https?:/i.test(textAt(entry, "/request/url")));
  // Sorts by start time, because some tools write an entry when its response ends.
  const timeOf = (entry: unknown): number => Date.parse(textAt(entry, "/startedDateTime")) || 0;
  const loaded = new Set<string>();
  const requests = web
    .toSorted((one, other) => timeOf(one) - timeOf(other))
    .flatMap((entry) => {
      const own = requestOf(entry, attached);
      if (own.request.method === "GET") loaded.add(textAt(entry, "/request/url").replace(/#.*/, ""));
      const page = pageOf(own, entry);
      if (page === undefined || loaded.has(page)) return [own];
      // Adds the missing page request. The user opened the browser's developer tools after that page had loaded.
      loaded.add(page);
      return [recorded({ method: "GET", url: page, headers: [], body: "" }), own];
    });
  return { requests };
}

/** The scalar value at `pointer` as text. Empty if there is none. */
export function textAt(value: unknown, pointer: string): string {
  const found = valueAt(value, pointer);
  return ["string", "number", "boolean"].includes(typeof found) ? String(found) : "";
}

/** If the request has a CSRF token, returns the URL of the page that supplied it, taken from `referer`. */
function pageOf({ host, request }: Recorded, entry: unknown): string | undefined {
  const { referer: url = "" } = headersOf(pairsAt(entry, "/request/headers"));
  const hasToken = request.method !== "GET" && slotsOf(request).some(({ name }) => CSRF_NAME.test(name));
  return hasToken && recorded({ method: "GET", url, headers: [], body: "" }).host === host ? url : undefined;
}

function requestOf(entry: unknown, attached: Attached): Recorded {
  const headers = pairsAt(entry, "/request/headers");
  const posted = valueAt(entry, "/request/postData");
  const text = contentOf(posted, attached, headersOf(headers)["content-encoding"]);
  const type = headersOf(headers)["content-type"] ?? textAt(posted, "/mimeType");
  const params = listOf(valueAt(posted, "/params"));
  const fields = pairsAt(posted, "/params").map(([name, value]) =>
    /urlencoded/.test(type) ? ([percentDecoded(name), percentDecoded(value)] as const) : ([name, value] as const),
  );
  const bytes = Number(headersOf(headers)["content-length"]);
  const lost = text === "" && params.length === 0 && bytes > 0 ? LOST_BODY : undefined;
  return recorded({
    method: textAt(entry, "/request/method") || "GET",
    url: textAt(entry, "/request/url"),
    headers: [...headers.filter(([name]) => name.toLowerCase() !== "content-type"), ["content-type", type]],
    body: text === "" ? fields : text,
    atMs: Date.parse(textAt(entry, "/startedDateTime")) || undefined,
    reply: replyOf(valueAt(entry, "/response"), attached),
    problem: params.some((one) => textAt(one, "/fileName") !== "") ? UPLOADS : lost,
  });
}

/** Returns undefined if the request was blocked or got no response. */
function replyOf(response: unknown, attached: Attached): Reply | undefined {
  const status = Number(textAt(response, "/status"));
  const type = ["content-type", textAt(response, "/content/mimeType")] as const;
  const headers = { ...headersOf([type]), ...headersOf(pairsAt(response, "/headers")) };
  const body = contentOf(valueAt(response, "/content"), attached, headers["content-encoding"]);
  return status > 0 ? { status, headers, body } : undefined;
}

/** Most tools save a body decompressed. Others save the raw bytes, in base64 or as one character per byte. */
function contentOf(content: unknown, attached: Attached, encoding: string | undefined): string {
  const text = textAt(content, "/text");
  // Playwright can save each body in a separate file, which `_file` names.
  const file = textAt(content, "/_file");
  if (text === "" && file !== "") return attached(file) ?? "";
  const isBase64 = textAt(content, "/encoding") === "base64";
  const { bytes, compress } = contentIn(Buffer.from(text, isBase64 ? "base64" : "latin1"), encoding);
  return isBase64 || compress ? bytes.toString() : text;
}

function pairsAt(value: unknown, pointer: string): Pairs {
  return listOf(valueAt(value, pointer)).map((one) => [textAt(one, "/name"), textAt(one, "/value")]);
}
