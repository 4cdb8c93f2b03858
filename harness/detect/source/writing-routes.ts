/** Finds the routes in a service's code that may write. The report lists them, so uncertain matches are left out. */
import { groupOf, mountOf, PATH } from "./mounts.ts";
import { isAside, type ProjectFiles, type SourceFile } from "./project-files.ts";
import { OF_A_CLASS, routesIn } from "./routes.ts";

const ROUTER = String.raw`@\w+|\b(?:app|server|fastify|\w*[rR]outer|\w*[rR]outes)`;
const declaredBy = (receiver: string): RegExp =>
  new RegExp(String.raw`(?<=${receiver})\.(post|put|patch|delete)(?:<[^(]*>)?\(\s*${PATH}`, "gi");
const OF_GO = /(?<=Handle(?:Func)?\()"(POST|PUT|PATCH|DELETE) (\/[^"\s]*)"/g;
const COMPARED = new RegExp(
  String.raw`method ===? ["'](POST|PUT|PATCH|DELETE)["'] (?:&&|and) [\w.]+ ===? ${PATH}`,
  "g",
);
const ANNOTATED = /@(Post|Put|Patch|Delete)(?:Mapping)?\b(?:\(\s*(?:(?:value|path)\s*=\s*)?["']([^"']*))?/g;
/** The start of a Flask or Django view. */
const VIEW = /^(\.route\(|@|(async )?def |class )/;
const COMMENT = /^[ \t]*(\/\/|#|\/?\*).*/gm;

/** Returns routes such as `DELETE /orders/:id`. A path may lack its prefix. */
export function writingRoutesIn(files: ProjectFiles): readonly string[] {
  const views = routesIn(files).filter(
    ({ source, code }) => source.path.endsWith(".py") && !isAside(source.path) && VIEW.test(code),
  );
  const declared = files.sources.filter(({ path }) => !isAside(path)).flatMap((source) => declaredIn(files, source));
  const all = [...declared, ...views.map(({ path }) => `POST ${path}`)].map((route) =>
    route
      .replaceAll(/\/+/g, "/")
      .replace(/(?<! )\/$/, "")
      .replaceAll(/<(?:\w+:)?(\w+)>|\{(\w+)[^}]*\}/g, ":$1$2"),
  );
  return [...new Set(all)].filter((route) => !/[$*?(]/.test(route));
}

function declaredIn(files: ProjectFiles, source: SourceFile): readonly string[] {
  const text = source.text.replaceAll(COMMENT, "");
  const isGo = source.path.endsWith(".go");
  const names = text.match(/\b\w+(?= = (?:new )?(?:\w+\.)?(?:Router|Hono|express)\()/g) ?? [];
  const receiver = isGo ? String.raw`\w(?<!client|http)` : [ROUTER, ...names.map((name) => `\\b${name}`)].join("|");
  const called = [declaredBy(receiver), OF_GO, COMPARED].flatMap((pattern) => [...text.matchAll(pattern)]);
  const mount = called.length > 0 ? mountOf(files, source) : "";
  const lineOf = (prefix: string, [, method = "", path = ""]: RegExpExecArray) =>
    `${method.toUpperCase()} /${prefix}/${path}`;
  const ofClass = /@(Rest)?Controller\b/.test(text) ? [...text.matchAll(ANNOTATED)] : [];
  return [
    ...called.map((one) => lineOf(isGo ? groupOf(text.slice(0, one.index)) : mount, one)),
    ...ofClass.map((one) => lineOf(OF_A_CLASS.exec(text)?.[1] ?? "", one)),
  ];
}
