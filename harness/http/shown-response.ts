/** Shortens a response to one line for a message. */

import { parseJson, valueAt } from "../core/json.ts";

const SHOWN_CHARACTERS = 100;

/** The status and the error message in one short line. Status 0 means that there was no response. */
export function shownResponse(status: number, body: string): string {
  const text = oneLine(reasonIn(body)).replace(new RegExp(`^${status} `), "");
  return `${status || ""} ${text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text}`.trim();
}

/** Extracts the message from a JSON or HTML error body. */
function reasonIn(body: string): string {
  const error = parseJson(body);
  // FastAPI gives the field name separately from the message.
  const place = valueAt(error, "/detail/0/loc");
  return (
    (Array.isArray(place) ? `${place.at(-1)}: ` : "") +
    (["/detail", "/detail/0/msg", "/message", "/message/0", "/error/message", "/error", "/errors/0/message", "/title"]
      .map((pointer) => valueAt(error, pointer))
      .find((one) => typeof one === "string") ??
      /<title>\s*([^<]+?)\s*<\//.exec(body)?.[1] ??
      body)
  );
}

/**
 * Removes line breaks and control characters, so that text from a service or document cannot end a comment or control a
 * terminal.
 */
export function oneLine(text: string): string {
  return text.replaceAll(/[\s\p{C}]+/gu, " ");
}
