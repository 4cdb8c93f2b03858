/** Reads an `.http` file, in the forms of VS Code's REST Client, JetBrains' HTTP Client, and httpYac. */

import type { Source } from "../../../http/actions/offers.ts";
import { isCurl } from "../../../http/curl/words.ts";
import { basic, headersOf, type Pairs, type Recorded, type Recording, recorded } from "../recorded.ts";
import { BETWEEN_REQUESTS, httpyacProblem, NAME, withoutHttpyac } from "./httpyac.ts";
import { ScriptVariables } from "./script-variables.ts";
import { capturesIn, namesSetBy, pointerOf } from "./scripts.ts";
import { asJson, graphqlJson, secretsAmong, type Variables } from "./variables.ts";

/** Reads a file that a request includes. Returns null if it cannot be read or is outside the project. */
export type Include = (path: string) => string | null;

const REQUEST_LINE =
  /^(?:(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|GRAPHQL)\s+(\S.*?)|((?:https?:\/\/|\{\{)\S+))(?:\s+HTTP\/.*)?$/i;
const COMMENT = /^\s*(#|\/\/)/;
const DEFINITION = /^@([\w.-]+)\s*=\s*(.*?)\s*$/gm;
const SCRIPT = /^([<>])\s*\{%(.*?)%\}/gms;
/** Matches a reference to an earlier response, such as `{{login.response.body.$.token}}`. */
const REFERENCE = /\{\{\s*(([\w-]+)\.response\.(body|headers)\.([^{}\s]+))\s*\}\}/g;
/** JetBrains lines after the body that save the response or name a script. */
const AFTER_THE_BODY = /^(>>?!?|<>) /;
const SCRIPT_FILE = /^> +(\S.*\.m?js) *$/gm;

export function httpRecording(whole: string, environment: Variables, include: Include): Recording {
  const text = withoutHttpyac(whole, include).replaceAll(
    SCRIPT_FILE,
    (_, file: string) => `> {%\n${include(file)?.replaceAll(/###|%\}/g, "") ?? ""}\n%}`,
  );
  const definitionsIn = (part: string): Variables =>
    Object.fromEntries([...part.matchAll(DEFINITION)].map(([, name = "", value = ""]) => [name, value]));
  const live = new Set(namesSetBy(scriptsIn(text, ">")));
  const defaults = { ...environment, ...definitionsIn(text) };
  let variables = defaults;
  const scripted = new ScriptVariables(live);
  const requests = text.split(BETWEEN_REQUESTS).flatMap((block) => {
    // A later definition of a variable overrides an earlier one.
    variables = { ...variables, ...definitionsIn(block) };
    const scripts = { before: scriptsIn(block, "<"), after: scriptsIn(block, ">") };
    const captures = { ...capturesIn(block), ...referencesTo(NAME.exec(block)?.[1], text) };
    const found = scripted.request(scripts, variables, (fill) => requestIn(block, fill, include));
    return found.map((request) => ({ ...request, captures }));
  });
  return { requests, defaults, secrets: [...secretsAmong(defaults), ...scripted.secrets] };
}

function scriptsIn(text: string, side: "<" | ">"): string {
  return [...text.matchAll(SCRIPT)].flatMap(([, sign, script = ""]) => (sign === side ? script : [])).join("\n;");
}

function requestIn(block: string, fill: (text: string) => string, include: Include): Recorded | null {
  const lines = block.replaceAll(SCRIPT, "").split("\n");
  const start = lines.findIndex((line) => REQUEST_LINE.test(line.trim()));
  const curl = lines.slice(0, start < 0 ? undefined : start).findIndex((line) => isCurl(line));
  if (curl >= 0) return curlIn(fill(lines.slice(curl).join("\n")));
  if (start < 0 || /^\s*\w+\s+wss?:/i.test(lines[start] ?? "")) return null;
  const [, method = "GET", target, bare = ""] = REQUEST_LINE.exec(lines[start]?.trim() ?? "") ?? [];
  const rest = lines.slice(start + 1).filter((line) => !COMMENT.test(line) && !AFTER_THE_BODY.test(line));
  // The headers end at an empty line or where JSON begins, because editors accept a JSON body without an empty line
  // before it.
  const end = [...rest, ""].findIndex((line) => /^\s*($|[[{](?!\{))/.test(line));
  const head = rest.slice(0, end).map((line) => fill(line.trim()));
  const continued = head.filter((line) => /^[?&/]/.test(line)).map((line) => line.replace(/\s+HTTP\/.*/, ""));
  const headers: Pairs = head.flatMap((line) => {
    const [, name, value = ""] = /^([\w.-]+)\s*:\s*(.*)/.exec(line) ?? [];
    return name === undefined ? [] : [[name, withBasic(value)] as const];
  });
  const url = fill(target ?? bare) + continued.join("");
  // If the URL is only a path, httpYac prefixes it with the variable `host`.
  const base = fill("{{host}}").replace(/^\{\{host\}\}$|\/$/, "");
  const host = url.startsWith("/") ? (headers.find(([name]) => /^host$/i.test(name))?.[1] ?? base) : "";
  const written = rest.slice(end).join("\n").replaceAll(DEFINITION, "").trim();
  const [, file] = /^<@?\w* +(.+)$/.exec(written) ?? [];
  const body = file === undefined ? written : include(file);
  const problem =
    body === null
      ? `its body is in ${file}, which is no text file in the project`
      : (httpyacProblem(block) ?? expressionProblem(fill(body ?? "")));
  const isGraphql = [method, headersOf(headers)["x-request-type"] ?? ""].some((one) => /^graphql$/i.test(one));
  return recorded({
    method: isGraphql ? "POST" : method,
    url: host + url,
    headers: isGraphql ? headers.filter(([name]) => !/^(x-request|content)-type$/i.test(name)) : headers,
    body: (isGraphql ? graphqlBody : asJson)(fill(body ?? "")),
    problem,
  });
}

/**
 * Reports JavaScript inside a variable, which httpYac evaluates. A generated value in its place would change the
 * request.
 */
function expressionProblem(body: string): string | undefined {
  const [expression] = /\{\{(?!\$|[\w-]+\.response\.)[^{}"']*[(+*][^{}"']*\}\}/.exec(body) ?? [];
  return expression && `its body has the JavaScript ${expression}, and init runs no script: write a value in its place`;
}

/** REST Client and JetBrains both expect the query, followed by its variables as JSON. */
function graphqlBody(text: string): string {
  const [, query = text, variables = ""] = /^(.*?\})\s*\n\s*(\{\s*["}].*)$/s.exec(text) ?? [];
  return graphqlJson(query, variables);
}

/**
 * REST Client also sends curl commands. Only their route is read, so that the target file can list them as left out.
 */
function curlIn(command: string): Recorded {
  const hasBody = /\s(-[dF]|--(data|form|json))/.test(command);
  const [, method = hasBody ? "POST" : "GET"] = /\s(?:-X|--request)\s*["']?(\w+)/.exec(command) ?? [];
  const [url = "/"] = /(?<=(?<!:)\s["']?)(https?:\/\/|localhost\b|\{\{[^{}]+\}\}\/)[^\s"'?]*/.exec(command) ?? [];
  const problem = "it is a curl line: write it as a request of the .http file, or give that line to init";
  return recorded({ method, url, headers: [], body: "", problem });
}

/** REST Client and JetBrains both encode `Basic user password` and `Basic user:password` automatically. */
function withBasic(value: string): string {
  const [, user, password] = /^Basic +([^\s:]+)[ :](.+)$/i.exec(value) ?? [];
  return user === undefined ? value : basic(`${user}:${password}`);
}

function referencesTo(request: string | undefined, text: string): Readonly<Record<string, Source>> {
  const own = [...text.matchAll(REFERENCE)].filter(([, , name]) => name === request);
  return Object.fromEntries(
    own.map(([, variable, , part, path = ""]) => [
      variable,
      part === "headers" ? { header: path.toLowerCase() } : { value: pointerOf(path.replace(/^\$/, "")) },
    ]),
  );
}
