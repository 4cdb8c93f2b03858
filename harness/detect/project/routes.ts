/** Finds the POST routes in the code of a service without an OpenAPI document, and writes them as such a document. */
import { isKeyField } from "../key-place.ts";
import { ranked, type Written } from "../sample.ts";
import { bodyIn } from "./body-fields.ts";
import type { ProjectFiles, SourceFile } from "./project-files.ts";

export interface Route {
  /** With `{name}` for parameters. */
  readonly path: string;
  readonly source: SourceFile;
  /** The code from the route on. */
  readonly code: string;
}

const QUOTE = "[\"'`]";
const PATH = `${QUOTE}(/[^"'\`\\s]*)${QUOTE}`;
const ROUTES = [
  // Express, Fastify, FastAPI, Flask, Gin, chi, and Echo. Clients of other services have a `post` too.
  `(?<!(?:axios|client|http|request|requests|session)(?:\\(\\w*\\))?)\\.(?:post|Post|POST)(?:<[^(]*>)?\\(\\s*${PATH}`,
  `\\.route\\(\\s*${PATH}[^\\n]*\\n?\\s*(?:\\.post\\(|.*${QUOTE}POST)`,
  `"POST (/[^"\\s]*)"`,
  `${QUOTE}POST${QUOTE}[^\\n]*?${PATH}`,
  `${PATH}[^\\n]*?(?:${QUOTE}POST${QUOTE}|MethodPost)`,
].map((source) => new RegExp(source, "g"));
/** NestJS and Spring. */
const ANNOTATED = /@Post(?:Mapping)?\b(?:\(\s*(?:(?:value|path)\s*=\s*)?["']([^"']*))?/g;
const OF_A_CLASS = /@(?:Controller|RequestMapping)\(\s*(?:\{\s*path:\s*|(?:value|path)\s*=\s*)?["']([^"']*)/;
const OF_DJANGO = /\b(?:path|register)\(\s*r?["']([^"']*)["'],\s*(?:\w+\.)*(?!include|site\b)(\w+)/g;

export function routesIn(files: ProjectFiles): readonly Route[] {
  const [, global = ""] = files.find(/(?:setGlobalPrefix\(["']|context-path[=:]\s*)([\w/-]+)/)?.match ?? [];
  const routes = files.sources.flatMap((source) => {
    const { text } = source;
    const [, ofClass = ""] = OF_A_CLASS.exec(text) ?? [];
    const mount = mountOf(files, source);
    const at = (path: string, index: number) => ({ path, source, code: text.slice(index) });
    return [
      ...ROUTES.flatMap((pattern) => [...text.matchAll(pattern)]).map((one) => at(`${mount}${one[1]}`, one.index)),
      ...[...text.matchAll(ANNOTATED)].map((one) => at(`${global}/${ofClass}/${one[1] ?? ""}`, one.index)),
    ]
      .map((route) => ({ ...route, path: route.path.replace(source.path.endsWith(".py") ? /$^/ : /(?<=.)\/+$/, "") }))
      .concat(text.includes("urlpatterns") ? djangoRoutes(files, source, mount) : []);
  });
  const normal = routes.map((route) => ({
    ...route,
    path: `/${route.path}`.replaceAll(/\/+/g, "/").replaceAll(/<(?:\w+:)?(\w+)>|:(\w+)/g, "{$1$2}"),
  }));
  return normal.filter(
    ({ path }, index) => !path.includes("$") && normal.findIndex((one) => one.path === path) === index,
  );
}

/** The paths that may receive webhooks, those that name the sender first. */
export function webhookPaths(files: ProjectFiles, sender: string): readonly string[] {
  const paths = routesIn(files).flatMap(({ path }) =>
    /hook|event|notif/i.test(path) && !path.includes("{") ? path : [],
  );
  return ranked(paths, (path) => -2 * Number(path.includes(sender)) - Number(/hook/i.test(path)));
}

/** The views that take a POST. */
function djangoRoutes(files: ProjectFiles, { text }: SourceFile, mount: string): readonly Route[] {
  return [...text.matchAll(OF_DJANGO)].flatMap(([whole, path = "", view]) => {
    const pattern = new RegExp(`^(@.*\\n)*(async def|def|class) ${view}\\b.*\\n((?:[ )].*)?\\n)*`, "m");
    const source = files.sources.find((one) => pattern.test(one.text));
    const [code = ""] = pattern.exec(source?.text ?? "") ?? [];
    if (source === undefined || !/POST|def (post|create)\b|Create|ModelViewSet|csrf_exempt/.test(code)) return [];
    return { path: `${mount}/${path}${whole.startsWith("register") ? "/" : ""}`, source, code };
  });
}

/** The prefix below which another file mounts the routes of this one. */
function mountOf(files: ProjectFiles, { path, text }: SourceFile): string {
  const module = path.replace(/(\/index)?\.\w+$/, "");
  if (path.endsWith(".py")) {
    const included = new RegExp(
      `path\\(\\s*["']([^"']*)["'],\\s*include\\(\\(?["']${module.replaceAll(/\W/g, ".")}["']`,
    );
    return /prefix\s*=\s*["']([\w/-]+)/.exec(text)?.[1] ?? files.find(included)?.match[1] ?? "";
  }
  // Fastify's autoload takes the prefix from the folder.
  if (/\bfastify\.post\b/.test(text) && files.find(/autoload/i)) return /routes(\/.*)\//.exec(path)?.[1] ?? "";
  if (!/Router\(|fastify|Hono\(/i.test(text)) return "";
  const file = `["'][./\\w@-]*/${module.replace(/.*\//, "").replaceAll(/\W/g, ".")}(?:/index)?(?:\\.\\w+)?["']`;
  const imported = files.find(new RegExp(`(\\w+)\\s*\\}?\\s*(?:from |=\\s*require\\()${file}`));
  const name = imported?.match[1] ?? `require\\(${file}`;
  const mounted = new RegExp(`\\.(?:use|route)\\(\\s*${PATH}.*\\b${name}|register\\(${name}.*prefix:\\s*${PATH}`);
  const { match, ...holder } = files.find(mounted) ?? { match: [], path, text };
  return `${holder.path === path ? "" : mountOf(files, holder)}${match[1] ?? match[2] ?? ""}`;
}

export function documentOf(files: ProjectFiles, routes: readonly Route[]): Written {
  const paths = routes.map((route) => {
    const example = bodyIn(files, route);
    const key = Object.keys(example).find(isKeyField);
    const content = { "application/json": { example, ...(key && { schema: { properties: { [key]: {} } } }) } };
    return [route.path, { post: { requestBody: { content } } }];
  });
  return { openapi: "3.0.3", paths: Object.fromEntries(paths) };
}
