/** Finds the routes in a service's code that may write. The report lists them, so uncertain matches are left out. */
import { routePath } from "../../model/target/route-path.ts";
import type { DeclaredRoute } from "../../model/target/service-routes.ts";
import { groupOf, mountOf, PATH } from "./mounts.ts";
import { isAside, type ProjectFiles, type SourceFile } from "./project-files.ts";
import { OF_A_CLASS, routesIn } from "./routes.ts";

type Found = Omit<DeclaredRoute, "program">;

const ROUTER = String.raw`@\w+|\b(?:app|server|fastify|\w*[rR]outer|\w*[rR]outes)`;
/**
 * Builds a pattern for route declarations such as `router.post("/orders"`. It also accepts `BaseURL + "/orders"`, which
 * is how generated Go routers write their paths.
 */
const declaredBy = (receiver: string): RegExp =>
  new RegExp(
    String.raw`(?<=${receiver})\.(post|put|patch|delete)(?:<[^(]*>)?\(\s*(?:[\w.]*BaseURL ?\+ ?)?(?:${PATH}|""|'')`,
    "gi",
  );
const OF_GO = /(?<=Handle(?:Func)?\()"(POST|PUT|PATCH|DELETE) (?:" ?\+ ?[\w.]+ ?\+ ?")?(\/[^"\s]*)"/g;
const COMPARED = new RegExp(
  String.raw`method ===? ["'](POST|PUT|PATCH|DELETE)["'] (?:&&|and) [\w.]+ ===? ${PATH}`,
  "g",
);
const CHAINED = new RegExp(String.raw`\.route\(\s*${PATH}\s*\)`, "g");
const ANNOTATED = /@(Post|Put|Patch|Delete)(?:Mapping)?\b(?:\(\s*(?:(?:value|path)\s*=\s*)?["']([^"']*))?/g;
/** The start of a Flask or Django view. */
const VIEW = /^(\.route\(|@|(async )?def |class )/;
const COMMENT = /^[ \t]*(\/\/|#|\/?\*).*/gm;
const DOCKERFILE = /^(.+\/)Dockerfile$/;

/** Returns routes such as `DELETE /orders/:id`. A path may lack its prefix. */
export function writingRoutesIn(files: ProjectFiles): readonly DeclaredRoute[] {
  const views = routesIn(files)
    .filter(({ source, code }) => source.path.endsWith(".py") && !isAside(source.path) && VIEW.test(code))
    .map(({ path, source, code }) => foundAt(source.path, source.text, source.text.indexOf(code), "POST", path));
  const declared = files.sources.filter(({ path }) => !isAside(path)).flatMap((source) => declaredIn(files, source));
  const programs = files.paths.flatMap((path) => DOCKERFILE.exec(path)?.[1] ?? []);
  return [...declared, ...views]
    .filter(({ route }) => !/[$*?(]/.test(route))
    .map((one) => ({ ...one, program: programs.findLast((folder) => one.code.file.startsWith(folder)) }));
}

function declaredIn(files: ProjectFiles, source: SourceFile): readonly Found[] {
  const text = source.text.replaceAll(COMMENT, "");
  const isGo = source.path.endsWith(".go");
  const names = text.match(/\b\w+(?= = (?:new )?(?:\w+\.)?(?:Router|Hono|express)\()/g) ?? [];
  const receiver = isGo ? String.raw`\w(?<!client|http)` : [ROUTER, ...names.map((name) => `\\b${name}`)].join("|");
  const called = [declaredBy(receiver), OF_GO, COMPARED].flatMap((pattern) => [...text.matchAll(pattern)]);
  const chained = [...text.matchAll(CHAINED)];
  const mount = called.length + chained.length > 0 ? mountOf(files, source) : "";
  const found = (prefix: string, { 1: method = "", 2: path = "", index }: RegExpExecArray): Found =>
    foundAt(source.path, text, index, method, `${prefix}/${path}`);
  const ofClass = /@(Rest)?Controller\b/.test(text) ? [...text.matchAll(ANNOTATED)] : [];
  return [
    ...called.map((one) => found(isGo ? groupOf(text.slice(0, one.index)) : mount, one)),
    ...chained.flatMap(({ 0: call, 1: path, index }) =>
      methodsChainedAt(text, index + call.length).map((one) =>
        foundAt(source.path, text, index, one, `${mount}/${path}`),
      ),
    ),
    ...ofClass.map((one) => found(OF_A_CLASS.exec(text)?.[1] ?? "", one)),
  ];
}

/** Lists the HTTP methods that may write in a chain of calls. For `.get(show).post(save)`, it returns `post`. */
function methodsChainedAt(text: string, start: number): readonly string[] {
  const [call, method = ""] = /^\s*\.(\w+)\(/.exec(text.slice(start)) ?? [];
  if (call === undefined) return [];
  let end = start + call.length;
  for (let depth = 1; depth > 0 && end < text.length; end += 1)
    depth += Number(text[end] === "(") - Number(text[end] === ")");
  return [...(/^(post|put|patch|delete)$/.test(method) ? [method] : []), ...methodsChainedAt(text, end)];
}

function foundAt(file: string, text: string, index: number, method: string, path: string): Found {
  const line = text.slice(0, index).split("\n").length;
  return { route: `${method.toUpperCase()} ${routePath(path)}`, code: { file, line } };
}
