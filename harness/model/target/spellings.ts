/** Lists the forms in which a program may print or send a secret. */

/** The Base64 form of a shorter text has so few characters that it occurs by chance. */
const BASE64_BYTES_MIN = 6;
const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/** The usual forms of a text: raw, JSON with and without escaped slashes, URL-encoded, and form-encoded. */
export function spellings(text: string): readonly string[] {
  const json = inJson(text);
  const inForm = new URLSearchParams({ "": text }).toString().slice(1);
  return [text, json, json.replaceAll("/", "\\/"), encodeURIComponent(text), inForm];
}

/** Adds the forms of other languages, and Base64. They are for the few secrets of variables, as each costs a search. */
export function allSpellings(text: string): readonly string[] {
  const json = inJson(text);
  const inUrl = encodeURIComponent(text);
  const strict = inUrl.replace(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);
  const urls = [inUrl, strict, strict.replaceAll("%2F", "/"), strict.replaceAll("%20", "+"), encodeURI(text)];
  const html = text.replace(/[&<>"]/g, (one) => ENTITIES[one] ?? one);
  return [
    ...spellings(text),
    ...urls.flatMap((url) => [url, url.replace(/%../g, (one) => one.toLowerCase())]),
    // A URL inside a query, and JSON inside JSON.
    encodeURIComponent(inUrl),
    inJson(json),
    // JSON as Python and Go write it, and a text between single quotes.
    json.replace(/[^ -~]/g, unicodeEscape),
    json.replace(/[&<>]/g, unicodeEscape),
    text.replace(/['\\]/g, "\\$&"),
    ...["'", "&#39;", "&#x27;"].map((quote) => html.replaceAll("'", quote)),
    ...inBase64(text),
  ];
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/**
 * Basic authentication encodes a secret together with a user name that we do not know. A text has three forms in Base64,
 * depending on its offset. Each form here omits the first and last character if a neighbour shares it.
 */
function inBase64(text: string): readonly string[] {
  const bytes = Buffer.from(text);
  if (bytes.length < BASE64_BYTES_MIN) return [];
  return [0, 1, 2].flatMap((offset) => {
    const whole = Buffer.concat([Buffer.alloc(offset), bytes]);
    const [from, to] = [Math.ceil((offset * 4) / 3), Math.floor((whole.length * 4) / 3)];
    return [whole.toString("base64").slice(from, to), whole.toString("base64url").slice(from, to)];
  });
}
