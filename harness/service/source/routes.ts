/** Finds the POST routes in the code of a service without an OpenAPI document. */

import { ranked } from "../../http/samples/sample.ts";
import { groupOf, mountOf, PATH, usualPrefixes } from "./mounts.ts";
import { isAside, type ProjectFiles, type SourceFile } from "./project-files.ts";

export interface Route {
  /** The path, with `{name}` for parameters. */
  readonly path: string;
  readonly source: SourceFile;
  /** The source code from the route's declaration onwards. */
  readonly code: string;
}

type Found = Pick<Route, "source" | "code"> & { readonly mount: string; readonly own: string };

const QUOTE = "[\"'`]";
const ROUTES = [
  // Express, Fastify, FastAPI, Flask, Gin, chi, and Echo. HTTP clients also have a `post`, so they are excluded.
  `(?<!(?:axios|client|http|request|requests|session)(?:\\(\\w*\\))?)\\.(?:post|Post|POST)(?:<[^(]*>)?\\(\\s*(?:${PATH}|""|'')`,
  `\\.route\\(\\s*${PATH}[^\\n]*\\n?\\s*(?:\\.get\\(.*\\s*)?(?:\\.post\\(|.*${QUOTE}POST)`,
  `"POST (/[^"\\s]*)"`,
  `(?:${QUOTE}POST${QUOTE}|MethodPost)(?:,\\s*url:)?[^\\n]*?${PATH}`,
  `${PATH}[^\\n]*?(?:${QUOTE}POST${QUOTE}|MethodPost)`,
  // Go's `Handle` and `HandleFunc`, where the handler checks the method.
  `\\.Handle(?:Func)?\\("(/(?!health|ready|metrics)[^"]+)"(?!.*Methods\\()`,
].map((source) => new RegExp(source, "g"));
/**
 * Matches path comparisons in a server without a router. A regular expression for `/orders/{id}` is taken as evidence
 * of `/orders`.
 */
const COMPARED =
  /(?:\b(?:path|pathname|url)\b[^\n=!]{0,20}[=!]==? *|case )["'](\/(?!health|ready)[\w/-]+)["']|case "POST", \[("[\w", -]+")\]|\/\^\\\/([\w-]+)\\\//g;
/** Matches the POST annotations of NestJS and Spring. */
const ANNOTATED = /@Post(?:Mapping)?\b(?:\(\s*(?:(?:value|path)\s*=\s*)?["']([^"']*))?/g;
export const OF_A_CLASS = /@(?:Controller|RequestMapping)\(\s*(?:\{\s*path:\s*|(?:value|path)\s*=\s*)?["']([^"']*)/;
const OF_DJANGO = /\b(?:path|register)\(\s*r?["']([^"']*)["'],\s*(?:csrf_exempt\()?(?:\w+\.)*?(\w+)(?:\.as_view|[,)])/g;

export function routesIn(files: ProjectFiles): readonly Route[] {
  const [, global = ""] = files.find(/(?:setGlobalPrefix\(["']|context-path[=:]\s*)([\w/-]+)/)?.match ?? [];
  const prefixes = usualPrefixes(files);
  const found = ranked(files.sources, ({ path }) => Number(isAside(path))).flatMap((source): readonly Found[] => {
    const { text } = source;
    const [, ofClass = ""] = OF_A_CLASS.exec(text) ?? [];
    const called = ROUTES.flatMap((pattern) => [...text.matchAll(pattern)]);
    const isOfDjango = text.includes("urlpatterns");
    const mount = called.length > 0 || isOfDjango ? mountOf(files, source) : "";
    const at = (prefix: string, { 1: own = "", index }: RegExpExecArray): Found => ({
      mount: source.path.endsWith(".go") ? groupOf(text.slice(0, index)) : prefix,
      own,
      source,
      code: text.slice(index),
    });
    return [
      ...called.map((one) => at(mount, one)).filter(({ code }) => !takesOnlyGet(files, code)),
      ...[...text.matchAll(ANNOTATED)].map((one) => at(`${global}/${ofClass}`, one)),
      ...(isOfDjango ? djangoRoutes(files, source, mount) : []),
    ];
  });
  const compared = files.sources.flatMap((source) =>
    [...source.text.matchAll(COMPARED)].map((one) => ({
      mount: "",
      own: one[1] ?? `/${one[2]?.match(/[\w-]+/g)?.join("/") ?? one[3]}`,
      source,
      code: source.text.slice(one.index),
    })),
  );
  return (found.length > 0 ? found : compared)
    .map((one) => withPaths(one, prefixes))
    .filter(({ path }) => !path.includes("$"));
}

/** Whether a Go handler accepts only GET. `HandleFunc` names no method, so the check is in the handler's body. */
function takesOnlyGet({ sources }: ProjectFiles, code: string): boolean {
  const [, name] = /^\.Handle(?:Func)?\(.*?(\w+)\)+$/m.exec(code.replace(/\n.*/s, "")) ?? [];
  if (name === undefined) return false;
  const handler = new RegExp(`^func (?:\\([^)]*\\) )?${name}\\([^]*?^\\}`, "m");
  const bodies = sources.flatMap(({ text }) => (text.includes(`${name}(`) ? (handler.exec(text)?.[0] ?? []) : []));
  const isRead = (body: string) => /Method != (http\.MethodGet|"GET")/.test(body) && !/MethodPost|"POST"/.test(body);
  return bodies.length > 0 && bodies.every(isRead);
}

function withPaths({ mount, own, source, code }: Found, prefixes: readonly string[]): Route {
  const normal = (...parts: readonly string[]): string =>
    `/${parts.join("/")}`
      .replaceAll(/\/+/g, "/")
      .replace(source.path.endsWith(".py") && own.endsWith("/") ? /$^/ : /(?<=.)\/$/, "")
      .replaceAll(/<(?:\w+:)?(\w+)>|(?<=\/):(\w+)/g, "{$1$2}");
  const [stem = ""] =
    source.path
      .replace(/\/(index|routes?|router)\.\w+$/, "")
      .replace(/.*\//, "")
      .match(/^[a-z]+/) ?? [];
  const others = [mount, stem.replace(/s?$/, "s"), stem].flatMap((middle) =>
    prefixes.map((one) => normal(one, middle, own)),
  );
  // Also try the file's name as a prefix. A router that is mounted under its own name declares only paths such as `/`
  // and `/:id`.
  const paths = [...new Set([normal(mount, own), ...others, normal(own)])];
  const [path = "/"] = ranked(paths, (one) => Number(one === "/" && /Router\(/.test(source.text)));
  return { path, source, code };
}

/** Finds the routes of the Django views that accept POST. */
function djangoRoutes(files: ProjectFiles, { text }: SourceFile, mount: string): readonly Found[] {
  const [, ofRouter = ""] = /path\(\s*["']([^"']*)["'],\s*include\(router\.urls/.exec(text) ?? [];
  return [...text.matchAll(OF_DJANGO)].flatMap(([whole, path = "", view]) => {
    const pattern = new RegExp(`^(@.*\\n)*(async def|def|class) ${view}\\b.*\\n((?:[ )].*)?\\n)*`, "m");
    const source = files.sources.find((one) => one.text.includes(` ${view}`) && pattern.test(one.text));
    const [code = ""] = pattern.exec(source?.text ?? "") ?? [];
    if (source === undefined || !/POST|def (post|create)\b|Create|ModelViewSet|csrf_exempt/.test(code)) return [];
    return { mount, own: whole.startsWith("register") ? `${ofRouter}/${path}/` : path, source, code };
  });
}

/** A path in the code that looks like a health check. */
export function readyPathsIn(files: ProjectFiles): readonly string[] {
  return files.find(/["'`](\/[\w/-]*(?:health|ready|ping)\w*\/?)["'`]/)?.match.slice(1) ?? [];
}
