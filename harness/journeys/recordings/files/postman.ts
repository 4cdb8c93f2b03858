/** Reads a Postman collection (v2.0 and v2.1) with its environments. */

import { valueAt } from "../../../core/json.ts";
import { listOf, mapOf } from "../../../service/openapi/document.ts";
import { basic, headersOf, type Pairs, type Recorded, type Recording, recorded, UPLOADS } from "../recorded.ts";
import { textAt } from "./har.ts";
import { constantOf, statementsOf } from "./script-constants.ts";
import { type Fill, ScriptVariables } from "./script-variables.ts";
import { capturesIn, namesSetBy } from "./scripts.ts";
import { asJson, graphqlJson, secretsAmong, type Variables } from "./variables.ts";

/** The chain of items that leads to a request: the collection, its folders, and the request itself. */
type Nesting = readonly unknown[];

const ADDS_HEADER =
  /^pm\.request\.(?:headers\.(?:add|upsert)|(?:add|upsert)Header)\(\s*\{\s*["']?key["']?:\s*["']([\w-]+)["'],\s*["']?value["']?:(.*?),?\s*\}\s*\)$/s;
const TYPES: Variables = { xml: "application/xml", html: "text/html" };

export function postmanRecording(collection: unknown, environments: readonly unknown[]): Recording {
  const all = requestsIn([collection]);
  const entries = environments.flatMap((one) => listOf(valueAt(one, "/values")));
  const outer: Variables = Object.fromEntries(pairsOf(entries).filter(([, value]) => value !== ""));
  const variablesOf = (nesting: Nesting): Variables => ({
    ...Object.fromEntries(nesting.flatMap((one) => pairsOf(valueAt(one, "/variable")))),
    ...outer,
  });
  const live = new Set(all.flat().flatMap((one) => namesSetBy(scriptOf(one, "test"))));
  const defaults = variablesOf([collection]);
  const marked = [...entries, ...listOf(valueAt(collection, "/variable"))].filter(
    (one) => textAt(one, "/type") === "secret",
  );
  const scripted = new ScriptVariables(live);
  const requests = all.flatMap((nesting) => {
    const scripts = { before: scriptsOf(nesting, "prerequest"), after: scriptsOf(nesting, "test") };
    return scripted.request(scripts, variablesOf(nesting), (fill) => requestOf(nesting, fill));
  });
  return {
    requests,
    defaults,
    secrets: [...secretsAmong(defaults), ...scripted.secrets, ...marked.map((one) => textAt(one, "/value"))],
  };
}

function requestsIn(nesting: Nesting): readonly Nesting[] {
  if (valueAt(nesting.at(-1), "/request") !== undefined) return [nesting];
  return listOf(valueAt(nesting.at(-1), "/item")).flatMap((item) => requestsIn([...nesting, item]));
}

function requestOf(nesting: Nesting, fill: Fill): Recorded {
  const item = nesting.at(-1);
  const request = valueAt(item, "/request");
  const auths = [...nesting, request].map((one) => valueAt(one, "/auth"));
  const auth = authOf(
    auths.findLast((one) => !["", "inherit"].includes(textAt(one, "/type"))),
    fill,
  );
  const { type, ...body } = bodyOf(valueAt(request, "/body"), fill);
  const own = filledPairs(headerPairs(valueAt(request, "/header")), fill);
  const added = filledPairs(headersAddedBy(scriptsOf(nesting, "prerequest")), fill);
  const url = fill(urlOf(typeof request === "string" ? request : valueAt(request, "/url")));
  const example = listOf(valueAt(item, "/response")).find((one) => /^2/.test(textAt(one, "/code")));
  const headers = {
    ...headersOf([["content-type", type]]),
    ...headersOf(own),
    ...headersOf(added),
    ...headersOf(auth.headers ?? []),
  };
  return recorded({
    method: textAt(request, "/method") || "GET",
    url: auth.query === undefined ? url : `${url}${url.includes("?") ? "&" : "?"}${auth.query}`,
    headers: Object.entries(headers),
    ...(auth.problem && { problem: auth.problem }),
    ...body,
    captures: capturesIn(scriptOf(item, "test")),
    ...(example !== undefined && {
      reply: {
        status: Number(textAt(example, "/code")),
        headers: headersOf(headerPairs(valueAt(example, "/header"))),
        body: textAt(example, "/body"),
      },
    }),
  });
}

function urlOf(url: unknown): string {
  if (typeof url === "string") return url;
  const joined = (name: string, between: string): string => [mapOf(url)[name] ?? []].flat().join(between);
  const port = textAt(url, "/port");
  const query = pairsOf(valueAt(url, "/query")).map((pair) => pair.join("="));
  const address = `${joined("host", ".")}${port && `:${port}`}/${joined("path", "/")}`;
  const whole = textAt(url, "/raw") || [address, query.join("&")].filter(Boolean).join("?");
  const values = new Map(pairsOf(valueAt(url, "/variable")));
  return whole.replaceAll(/(?<=\/):([A-Za-z_]\w*)/g, (_, name: string) => values.get(name) || `{{${name}}}`);
}

function authOf(auth: unknown, fill: Fill): { headers?: Pairs; query?: string; problem?: string } {
  const type = textAt(auth, "/type");
  const written = mapOf(auth)[type];
  // Collection format v2.0 stores the auth settings as a map, and v2.1 as a list.
  const settings = Array.isArray(written) ? Object.fromEntries(pairsOf(written)) : written;
  const setting = (name: string): string => fill(textAt(settings, `/${name}`));
  switch (type) {
    case "":
    case "noauth":
      return {};
    case "bearer":
    case "oauth2":
      return { headers: [["authorization", `Bearer ${setting("token") || setting("accessToken") || "{{token}}"}`]] };
    case "basic":
      return { headers: [["authorization", basic(`${setting("username")}:${setting("password")}`)]] };
    case "apikey":
      return setting("in") === "query"
        ? { query: `${setting("key")}=${setting("value")}` }
        : { headers: [[setting("key"), setting("value")]] };
    default:
      return { problem: `it is signed with ${type}, which a target file cannot do` };
  }
}

function bodyOf(body: unknown, fill: Fill): { type: string; body: string | Pairs; problem?: string } {
  const mode = valueAt(body, "/disabled") === true ? "" : textAt(body, "/mode");
  const content = mapOf(body)[mode];
  switch (mode) {
    case "raw":
      return { type: TYPES[textAt(body, "/options/raw/language")] ?? "", body: asJson(fill(textAt(body, "/raw"))) };
    case "urlencoded":
      return { type: "", body: filledPairs(pairsOf(content), fill) };
    case "formdata": {
      const isFile = (one: unknown): boolean => textAt(one, "/type") === "file";
      const texts = listOf(content).filter((one) => !isFile(one));
      const hasFile = listOf(content).some((one) => isOn(one) && isFile(one) && textAt(one, "/src") !== "");
      const fields = filledPairs(pairsOf(texts), fill);
      return { type: "multipart/form-data", body: fields, ...(hasFile && { problem: UPLOADS }) };
    }
    case "graphql":
      return { type: "", body: graphqlJson(fill(textAt(content, "/query")), fill(textAt(content, "/variables"))) };
    default:
      return { type: "", body: "", ...(mode === "file" && { problem: UPLOADS }) };
  }
}

/**
 * Finds the headers that a script adds, as in `pm.request.headers.add({ key: "Idempotency-Key", value: uuid.v4() })`. A
 * computed value becomes a `{{variable}}`.
 */
function headersAddedBy(script: string): Pairs {
  return statementsOf(script).flatMap((statement) => {
    const [, name, expression = ""] = ADDS_HEADER.exec(statement) ?? [];
    if (name === undefined) return [];
    const [, variable = name] = /\.get\(\s*["']([^"']+)/.exec(expression) ?? [];
    const scheme = /^\s*.Bearer /.test(expression) ? "Bearer " : "";
    return [[name, String(constantOf(expression) ?? `${scheme}{{${variable}}}`)] as const];
  });
}

/** Joins the scripts in the order in which Postman runs them: collection, folders, request. */
function scriptsOf(nesting: Nesting, listen: string): string {
  return nesting.map((one) => scriptOf(one, listen)).join("\n;");
}

function scriptOf(item: unknown, listen: string): string {
  const events = listOf(valueAt(item, "/event")).filter((one) => textAt(one, "/listen") === listen);
  return events.flatMap((one) => valueAt(one, "/script/exec") ?? []).join("\n");
}

/** Reads a header list. Old Postman exports store all headers in one string. */
function headerPairs(headers: unknown): Pairs {
  if (typeof headers !== "string") return pairsOf(headers);
  return [...headers.matchAll(/^([\w-]+):(.*)/gm)].map(([, name = "", value = ""]) => [name, value]);
}

function pairsOf(entries: unknown): Pairs {
  return listOf(entries)
    .filter(isOn)
    .map((one) => [textAt(one, "/key") || textAt(one, "/id"), textAt(one, "/value")]);
}

function isOn(entry: unknown): boolean {
  return valueAt(entry, "/disabled") !== true && valueAt(entry, "/enabled") !== false;
}

function filledPairs(pairs: Pairs, fill: Fill): Pairs {
  return pairs.map(([name, value]) => [fill(name), fill(value)]);
}
