/** Reads a curl command, as browsers and documentation give it. */
import { readFileSync } from "node:fs";
import { unescape as percentDecoded } from "node:querystring";
import { Failure, messageOf } from "../core/fail.ts";
import type { Sample } from "./sample.ts";

export interface CurlRequest {
  readonly origin: string;
  /** With its key and the headers of the caller. */
  readonly sample: Sample;
}

/** Options that take a value and say nothing about the request. */
const WITH_VALUE =
  /^(-[omwxAecDE]|--(output|max-time|max-redirs|connect-timeout|write-out|retry(-delay|-max-time)?|proxy|noproxy|cacert|cert|key|user-agent|referer|cookie-jar|dump-header|resolve))$/;
/** Headers that every client writes for itself. */
const OWN_HEADERS = /^(content-length|host|connection|accept-encoding|sec-.*|priority)$/i;

/** `words`: as a shell has split the command, or the whole command as one word. */
export function curlRequest(words: readonly string[]): CurlRequest {
  const headers: Record<string, string> = {};
  const data: string[] = [];
  let [method, address]: (string | undefined)[] = [];
  const rest = (words.length === 1 ? shellWords(words[0] ?? "") : words).slice(1).flatMap(apart).values();
  const value = (): string => rest.next().value ?? "";
  for (const word of rest) {
    if (word === "-X" || word === "--request") method = value().toUpperCase();
    else if (word === "-H" || word === "--header") addHeader(headers, value());
    else if (/^(-d|--data(-raw|-binary|-ascii|-urlencode)?|--json)$/.test(word)) data.push(dataOf(word, value()));
    else if (word === "-u" || word === "--user") headers["authorization"] = basic(value());
    else if (word === "--oauth2-bearer") headers["authorization"] = `Bearer ${value()}`;
    else if (word === "-b" || word === "--cookie") headers["cookie"] = value();
    else if (word === "--url") address = value();
    else if (WITH_VALUE.test(word)) value();
    else if (!word.startsWith("-")) address ??= word;
    else if (/^(-F|--form|-T|--upload-file|-G|--get)$/.test(word)) {
      throw new Failure(
        "usage",
        `found ${word} in the curl command, expected a JSON body or a form with -d: write the target file by hand for others`,
      );
    }
  }
  const url = urlOf(address ?? "");
  if (url.username !== "") headers["authorization"] ??= basic(percentDecoded(`${url.username}:${url.password}`));
  const path = `${url.pathname}${url.search}`.replaceAll("$%7Boperation%7D", () => "${operation}");
  return {
    origin: url.origin,
    sample: { method: method ?? (data.length === 0 ? "GET" : "POST"), path, headers, body: data.join("&") },
  };
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };
const PART = /\$'((?:\\.|[^'\\])*)'|'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs;

/** Removes quotes as a POSIX shell does, and expands nothing. */
function shellWords(command: string): readonly string[] {
  const words = command.replaceAll(/\\\r?\n/g, "").match(new RegExp(`(?:${PART.source}|\\S)+`, "gs")) ?? [];
  return words.map((word) =>
    word.replaceAll(
      PART,
      (_, ansi?: string, single?: string, double?: string, escaped?: string) =>
        ansi?.replaceAll(/\\([nrt'"\\])/g, (_, one: string) => ESCAPES[one] ?? one) ??
        single ??
        double?.replaceAll(/\\(["\\$`])/g, "$1") ??
        escaped ??
        "",
    ),
  );
}

/** `-XPOST`, `-sXPOST`, and `--request=POST` are an option and its value. */
function apart(word: string): readonly string[] {
  const [, short, joined] = /^-[sSLkivf]*([XHdub])(.*)$/s.exec(word) ?? [];
  if (short !== undefined) return joined ? [`-${short}`, joined] : [`-${short}`];
  const [, long, value] = /^(--[a-z-]+)=(.*)$/s.exec(word) ?? [];
  return long === undefined || value === undefined ? [word] : [long, value];
}

function addHeader(headers: Record<string, string>, line: string): void {
  const at = line.indexOf(":");
  const name = line.slice(0, at).trim().toLowerCase();
  if (at > 0 && !OWN_HEADERS.test(name)) headers[name] = line.slice(at + 1).trim();
}

function dataOf(option: string, text: string): string {
  if (option === "--data-urlencode") return text.replace(/(?<==).*/s, encodeURIComponent);
  if (option === "--data-raw" || !text.startsWith("@")) return text;
  try {
    return readFileSync(text.slice(1), "utf8");
  } catch (error) {
    throw new Failure("usage", `${option} ${text}: the file cannot be read (${messageOf(error)})`, { cause: error });
  }
}

function basic(user: string): string {
  return `Basic ${Buffer.from(user.includes(":") ? user : `${user}:`).toString("base64")}`;
}

function urlOf(address: string): URL {
  const whole = /^https?:\/\//i.test(address) ? address : `http://${address}`;
  if (URL.canParse(whole)) return new URL(whole);
  throw new Failure("usage", "found no URL in the curl command, expected curl https://… with its options");
}
