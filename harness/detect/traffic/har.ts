/** Reads a HAR file (HTTP Archive 1.2), as browsers and proxies export it. */
import { unescape as percentDecoded } from "node:querystring";
import { valueAt } from "../../core/json.ts";
import { listOf } from "../../environment/openapi/document.ts";
import { headersOf, type Pairs, type Recorded, type Recording, type Reply, recorded, UPLOADS } from "./recorded.ts";

export function harRecording(entries: readonly unknown[]): Recording {
  const web = entries.filter((entry) => /^https?:/i.test(textAt(entry, "/request/url")));
  // Some tools write an entry when its response ends.
  const timeOf = (entry: unknown): number => Date.parse(textAt(entry, "/startedDateTime")) || 0;
  return { requests: web.toSorted((one, other) => timeOf(one) - timeOf(other)).map(requestOf) };
}

/** Empty: there is no text or number. */
export function textAt(value: unknown, pointer: string): string {
  const found = valueAt(value, pointer);
  return ["string", "number", "boolean"].includes(typeof found) ? String(found) : "";
}

function requestOf(entry: unknown): Recorded {
  const headers = pairsAt(entry, "/request/headers");
  const posted = valueAt(entry, "/request/postData");
  const text = contentOf(posted);
  const type = headersOf(headers)["content-type"] ?? textAt(posted, "/mimeType");
  const params = listOf(valueAt(posted, "/params"));
  const fields = pairsAt(posted, "/params").map(([name, value]) =>
    /urlencoded/.test(type) ? ([percentDecoded(name), percentDecoded(value)] as const) : ([name, value] as const),
  );
  const isLost = text === "" && params.length === 0 && Number(headersOf(headers)["content-length"]) > 0;
  const lost = isLost ? "the HAR file does not hold its body" : undefined;
  return recorded({
    method: textAt(entry, "/request/method") || "GET",
    url: textAt(entry, "/request/url"),
    headers: [...headers.filter(([name]) => name.toLowerCase() !== "content-type"), ["content-type", type]],
    body: text === "" ? fields : text,
    reply: replyOf(valueAt(entry, "/response")),
    problem: params.some((one) => textAt(one, "/fileName") !== "") ? UPLOADS : lost,
  });
}

/** Undefined: the request was blocked, or got no response. */
function replyOf(response: unknown): Reply | undefined {
  const status = Number(textAt(response, "/status"));
  const type = ["content-type", textAt(response, "/content/mimeType")] as const;
  const headers = { ...headersOf([type]), ...headersOf(pairsAt(response, "/headers")) };
  return status > 0 ? { status, headers, body: contentOf(valueAt(response, "/content")) } : undefined;
}

function contentOf(content: unknown): string {
  const text = textAt(content, "/text");
  return textAt(content, "/encoding") === "base64" ? Buffer.from(text, "base64").toString() : text;
}

function pairsAt(value: unknown, pointer: string): Pairs {
  return listOf(valueAt(value, pointer)).map((one) => [textAt(one, "/name"), textAt(one, "/value")]);
}
