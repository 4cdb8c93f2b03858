/** Parses a curl command, such as one copied from a browser or from documentation. */

import { unescape as percentDecoded } from "node:querystring";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { checkDepth } from "../samples/body-depth.ts";
import { MULTIPART_TYPE, multipartText } from "../samples/multipart.ts";
import type { Sample } from "../samples/sample.ts";
import { type CurlOption, optionsIn } from "./options.ts";
import { cookiesOf, dataOf, headerLines, partOf, withNames, withVariables } from "./values.ts";
import { commandWords } from "./words.ts";

export interface CurlRequest {
  readonly origin: string;
  /** The request, including its key and the caller's headers. */
  readonly sample: Sample;
}

/** These headers are dropped, because each HTTP client sets its own. */
const OWN_HEADERS = /^(content-length|connection|accept-encoding|sec-.*|priority)$/i;
/** These headers cannot hold a list. If one is repeated, servers differ in which line they use. */
const SINGLE_HEADERS = /^(authorization|content-type|host)$/;
const OF_THE_REQUEST =
  /^(url(-query)?|data(-.*)?|json|form(-string)?|get|head|request|user(-agent)?|oauth2-bearer|referer|cookie|header)$/;
/** These change only what curl prints, or ask for what Idemproof does anyway. */
const WITHOUT_EFFECT =
  /^([sSvifoOwDgNq#]|silent|show-(error|headers)|verbose|include|fail.*|output.*|write-out|dump-header|trace.*|stderr|.*progress-.*|no-buffer|globoff|basic|compressed|http1\.1|)$/;
/**
 * The curl options that are rejected, each with advice. Ignoring them would change the request, or send it to another
 * server.
 */
const UNSUPPORTED: readonly (readonly [names: RegExp, advice: string])[] = [
  [/^upload-file$/, "a JSON body or a form with -d or -F: write the target file by hand for others"],
  [/^(config|variable|expand-.*|next|request-target)$/, "one request with all its options in the command"],
  [/^(netrc.*|digest|ntlm|negotiate|aws-sigv4)$/, "credentials in a header or with -u"],
  [/^(.*unix-socket|connect-to|resolve)$/, "the address of the service in the URL, and its name in -H 'Host: …'"],
  [/^(socks.*|preproxy)$/, "an HTTP proxy in --proxy"],
];

/** `words` is the command as a shell has split it, or the whole command as one word. */
export function curlRequest(words: readonly string[]): CurlRequest {
  const options = optionsOf(words);
  for (const { name } of options) {
    const [, advice] = UNSUPPORTED.find(([names]) => names.test(name)) ?? [];
    if (advice !== undefined) throw new Failure("usage", `found --${name} in the curl command, expected ${advice}`);
  }
  const all = (names: RegExp): readonly CurlOption[] => options.filter(({ name }) => names.test(name));
  const url = urlOf(all(/^url$/));
  const data = all(/^(data(-.*)?|json)$/).map(dataOf);
  const parts = all(/^form(-string)?$/).map(partOf);
  if (parts.length > 0 && data.length > 0)
    throw new Failure("usage", "found both --form and --data in the curl command, expected one of them");
  const body = parts.length > 0 ? multipartText(parts) : data.join(all(/^json$/).length > 0 ? "" : "&");
  checkDepth(body, "the curl command");
  const isGet = all(/^get$/).length > 0;
  const query = [url.search.slice(1), ...(isGet ? data : []), ...all(/^url-query$/).map(dataOf)].filter(Boolean);
  const usual = all(/^head$/).length > 0 ? "HEAD" : isGet || data.length + parts.length === 0 ? "GET" : "POST";
  return {
    origin: url.origin,
    sample: {
      method:
        all(/^request$/)
          .at(-1)
          ?.value.toUpperCase() ?? usual,
      path: withNames(`${url.pathname}${query.length > 0 ? "?" : ""}${query.join("&")}`).replaceAll(
        /%7B(\w+)%7D/g,
        "{$1}",
      ),
      headers: { ...headersOf(options, url), ...(parts.length > 0 && { "content-type": MULTIPART_TYPE }) },
      body: isGet ? "" : body,
    },
  };
}

/** The options that `curlRequest` leaves to its caller, who must honour each or name it in a warning. */
export function connectionOptions(words: readonly string[]): readonly CurlOption[] {
  return optionsOf(words).filter(({ name }) => !OF_THE_REQUEST.test(name) && !WITHOUT_EFFECT.test(name));
}

function optionsOf(words: readonly string[]): readonly CurlOption[] {
  return optionsIn((words.length === 1 ? commandWords(words[0] ?? "") : words).slice(1));
}

/** Collects the request's headers. A `-H` header overrides one that another option sets, such as `--user`. */
function headersOf(options: readonly CurlOption[], url: URL): Record<string, string> {
  const headers: Record<string, string> = {};
  if (url.username !== "") headers["authorization"] = basic(percentDecoded(`${url.username}:${url.password}`));
  for (const { name, value } of options) {
    if (name === "user") headers["authorization"] = basic(value);
    if (name === "oauth2-bearer") headers["authorization"] = `Bearer ${value}`;
    if (name === "user-agent") headers[name] = value;
    if (name === "referer") headers[name] = value.replace(/;auto$/, "");
    if (name === "json") headers["accept"] = "application/json";
  }
  const cookies = options.filter(({ name }) => name === "cookie").flatMap((one) => cookiesOf(one, url));
  if (cookies.length > 0) headers["cookie"] = cookies.join("; ");
  const written = new Map<string, string>();
  for (const line of options.filter(({ name }) => name === "header").flatMap(headerLines)) {
    const [, given = "", sign, value = ""] = /^\s*([^\s:;]+)\s*([:;])\s*(.*?)\s*$/s.exec(line) ?? [];
    const name = given.toLowerCase();
    // `Name:` removes a header, and `Name;` sends it empty.
    if (sign === ":" && value === "" && name === "user-agent")
      warn("the curl command removes its User-Agent, but Idemproof sends its own. To choose one, use -A");
    if (sign === ":" && value === "") delete headers[name];
    else if (sign !== undefined && !OWN_HEADERS.test(name)) written.set(name, joined(name, written.get(name), value));
  }
  Object.assign(headers, Object.fromEntries(written));
  if (headers["host"] === url.host) delete headers["host"];
  return headers;
}

/** Joins the values of a repeated header into one list, which has the same meaning (RFC 9110, section 5.3). */
function joined(name: string, earlier: string | undefined, value: string): string {
  if (earlier === undefined) return value;
  if (!SINGLE_HEADERS.test(name)) return `${earlier}${name === "cookie" ? ";" : ","} ${value}`;
  if (earlier === value) return value;
  throw new Failure(
    "usage",
    `found two values of the header ${name} in the curl command, expected one: remove the other`,
  );
}

function basic(user: string): string {
  const plain = withVariables(user, "the user");
  return `Basic ${Buffer.from(plain.includes(":") ? plain : `${plain}:`).toString("base64")}`;
}

function urlOf([first, second]: readonly CurlOption[]): URL {
  if (second !== undefined)
    throw new Failure(
      "usage",
      "found several words without an option in the curl command, expected one URL: check its quotes",
    );
  const address = (first?.value ?? "").replace(/^\$\{env:(\w+)\}/, (whole, name: string) => process.env[name] ?? whole);
  const whole = /^https?:\/\//i.test(address) ? address : `http://${address}`;
  if (URL.canParse(whole)) return new URL(whole);
  throw new Failure("usage", "found no URL in the curl command, expected curl https://… with its options");
}
