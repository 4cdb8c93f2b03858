/**
 * Finds the method that handles a route in Java or Kotlin, by the annotations of Spring, JAX-RS, and Micronaut.
 * Idemproof cannot trace a statement to its source line in a JVM, and the SQL of an ORM does not appear in the source.
 * So the handler is the only source line that a report can show.
 */
import type { SourceLine } from "../../core/source-line.ts";
import { segmentsOf } from "../../model/target/route-match.ts";
import type { SourceFile } from "../source/project-files.ts";

interface Handler {
  /** The HTTP methods of the handler. An empty list means that it accepts every method. */
  readonly methods: readonly string[];
  readonly segments: readonly string[];
  readonly line: SourceLine;
}

const STRING = String.raw`"(?:[^"\\\n]|\\.)*"`;
const STRING_OR_COMMENT = new RegExp(String.raw`"""[^]*?"""|${STRING}|'\\?.'|//.*|/\*[^]*?\*/`, "g");
/** Matches an annotation's arguments, with up to three levels of nested parentheses, as in OpenAPI annotations. */
const ARGUMENTS = [1, 2, 3].reduce((inner) => String.raw`\((?:${STRING}|[^()"]|${inner})*\)`, String.raw`\(\)`);
const ANNOTATION = new RegExp(String.raw`@(\w+)\s*(${ARGUMENTS})?\s*`, "g");
const ANNOTATIONS = new RegExp(`(?:${ANNOTATION.source})+`, "g");
const TYPE = /^(?:[a-z]+\s+)*(?:class|interface|object)\s/;
const VERB = /^(get|post|put|patch|delete)(?:mapping)?$/i;
const WITH_PATH = /^((Get|Post|Put|Patch|Delete)(Mapping)?|RequestMapping|Path)$/;
const PATHS = new RegExp(
  String.raw`(?:^\(|\b(?:value|path|uri)\s*=)\s*(?!\s|\w+\s*=)((?:${STRING}|[^"=)])*?)(?:,\s*\w+\s*=|\))`,
);
/** Matches HTTP client interfaces. Their annotations describe the routes of another service. */
const CLIENT = /@(FeignClient|RegisterRestClient|Client)\b|import retrofit2/;

/** Returns a function that finds the handler of a route such as `POST /orders/:id/pay`, if exactly one fits best. */
export function handlerFinder(texts: readonly SourceFile[]): (route: string) => SourceLine | undefined {
  const handlers = texts
    .filter(({ path, text }) => /\.(java|kt)$/.test(path) && !CLIENT.test(text))
    .flatMap(handlersIn);
  return (route) => {
    const [, method = "", path = ""] = /([A-Z]+) (\/\S*)/.exec(route) ?? [];
    const fits = handlers.map((one) => fitOf(one, method, segmentsOf(path)));
    const most = Math.max(1, ...fits);
    const best = handlers.filter((_, at) => fits[at] === most);
    return best.length === 1 ? best[0]?.line : undefined;
  };
}

function handlersIn({ path: file, text }: SourceFile): readonly Handler[] {
  const code = text.replace(STRING_OR_COMMENT, (one) => (/^"(?!"")/.test(one) ? one : one.replace(/.+/g, "")));
  let ofType = { prefixes: [""] as readonly string[], end: 0 };
  return [...code.matchAll(ANNOTATIONS)].flatMap(({ 0: group, index }) => {
    const all = [...group.matchAll(ANNOTATION)].map(([, name = "", given = ""]) => ({ name, given }));
    const mapping = all.find(({ name }) => WITH_PATH.test(name) || (name === "Controller" && /micronaut/.test(code)));
    const [paths, end] = [pathsIn(mapping?.given ?? ""), index + group.length];
    if (TYPE.test(code.slice(end))) {
      if (mapping) ofType = { prefixes: paths, end: endOfBlock(code, end) };
      return [];
    }
    const methods = all.flatMap(({ name, given }) =>
      name === "RequestMapping"
        ? (given.match(/\b(GET|POST|PUT|PATCH|DELETE)\b/g) ?? [])
        : (VERB.exec(name)?.[1]?.toUpperCase() ?? []),
    );
    if (methods.length === 0 && mapping?.name !== "RequestMapping") return [];
    const line = { file, line: code.slice(0, end).split("\n").length, isHandler: true } as const;
    return (index < ofType.end ? ofType.prefixes : [""]).flatMap((prefix) =>
      paths.map((path) => ({ methods, segments: segmentsOf(`${prefix}/${path}`), line })),
    );
  });
}

/** Extracts the paths from an annotation's arguments. Returns none if they name a constant, such as `ORDERS_PATH`. */
function pathsIn(given: string): readonly string[] {
  const [, list = ""] = PATHS.exec(given) ?? [];
  if (/[\w+]/.test(list.replace(new RegExp(STRING, "g"), ""))) return [];
  return list.match(new RegExp(STRING, "g"))?.map((one) => one.slice(1, -1)) ?? [""];
}

function endOfBlock(code: string, from: number): number {
  let depth = 0;
  for (const { 0: token, index } of code.slice(from).matchAll(new RegExp(`${STRING}|[{}]`, "g"))) {
    depth += Number(token === "{") - Number(token === "}");
    if (token === "}" && depth === 0) return from + index;
  }
  return code.length;
}

/**
 * Scores how well a handler matches the path `sent`, which may have an extra prefix such as `/api`. Zero means no
 * match. A handler with more path segments scores higher. In a tie, the one with fewer `{parameters}` does.
 */
function fitOf({ methods, segments }: Handler, method: string, sent: readonly string[]): number {
  const skipped = sent.length - segments.length;
  if (skipped < 0 || (methods.length > 0 && !methods.includes(method))) return 0;
  if (!segments.every((one, at) => one.includes("{") || one === sent[skipped + at])) return 0;
  const { length: words } = segments.filter((one) => !one.includes("{"));
  if (skipped > 0 && (words === 0 || sent.slice(0, skipped).some((one) => one.startsWith(":")))) return 0;
  return 1 + segments.length + words / (sent.length + 1);
}
