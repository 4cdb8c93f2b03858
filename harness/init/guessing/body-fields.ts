/** Guesses the body of a request from the code of its handler. `init` then tests the guess against the service. */

import { ranked, type Written } from "../../http/samples/sample.ts";
import type { ProjectFiles, SourceFile } from "../../service/source/project-files.ts";
import { valuesFor } from "./field-values.ts";

interface Handler {
  readonly source: SourceFile;
  /** The source text that starts at the route's declaration. */
  readonly code: string;
}

type Field = readonly [name: string, type: string];

const HANDLER_CHARACTERS = 3_000;
const DEFINITIONS_MAX = 4;
const DEPTH_MAX = 2;
const GIVEN_BY_THE_SERVICE = /^(id|status|state|created_?at|updated_?at|toString|get|length|serialVersionUID)$/i;
const NEXT_ROUTE = /\n(?=.*(?:\.(?:post|get|put|patch|delete)\(\s*["'`]\/|@(?:Get|Post|Put|Patch|Delete)))/;

export function bodyIn(files: ProjectFiles, { source, code }: Handler): Written {
  const own = { source, code: code.slice(0, HANDLER_CHARACTERS).split(NEXT_ROUTE)[0] ?? "" };
  const handlers = [own, ...namedBy(files, own)];
  const wider = [...handlers.slice(1), own].map((one) => ({ source: one.source, code: one.source.text }));
  for (const handler of [...handlers, ...wider]) {
    const fields = [ofType(files, handler), ofUses(handler.code), ofAnnotation(files, handler)].find(
      (some) => some.length > 0,
    );
    if (fields !== undefined) return bodyOf(files, fields, 1);
  }
  return {};
}

function bodyOf(files: ProjectFiles, fields: readonly Field[], depth: number): Written {
  const guessFor = ([name, type]: Field): unknown => {
    const [, choice] =
      /(?:enum\w*\W+|valid\(\W|IsIn\(\W+|oneof=)(?<=["'=])([\w-]+)/i.exec(type.split("{")[0] ?? "") ?? [];
    if (choice !== undefined) return choice;
    const named = (type.match(/\b[A-Z]\w+/g) ?? []).flatMap((one) =>
      definitionsOf(files, one, "class|record|type|interface|enum"),
    )[0];
    const [, constant] = /^[^{]*\benum\b[^{]*\{\s*(?:\w+\s*=\s*["'])?(\w+)/.exec(named?.code ?? "") ?? [];
    if (constant !== undefined) return constant;
    const nested = depth === DEPTH_MAX ? [] : type.includes("{") ? ofObject(type) : named ? fieldsOf(named) : [];
    const isList = /\[\]|List<|array/i.test(type.split("{")[0] ?? "");
    if (nested.length === 0)
      return isList ? [valuesFor("", type.replaceAll(/array|list/gi, ""))[0]] : plainValue(files, name, type);
    return isList ? [bodyOf(files, nested, depth + 1)] : bodyOf(files, nested, depth + 1);
  };
  return Object.fromEntries(
    fields.filter(([name]) => !GIVEN_BY_THE_SERVICE.test(name)).map((one) => [one[0], guessFor(one)]),
  );
}

/**
 * Guesses a scalar value. If neither the code nor the name gives the field's type, uses the type of an SQL column with
 * that name.
 */
function plainValue(files: ProjectFiles, name: string, type: string): unknown {
  const [guess] = valuesFor(name, type);
  if (guess !== "text" || type !== "") return guess;
  const column = new RegExp(`[(,]\\s*${name} (?:big|small)?(int|numeric|decimal|bool|timestamp|date\\b)`, "i");
  const schemas = files.paths.filter((path) => path.endsWith(".sql")).map((path) => files.text(path));
  const [, kind = ""] = column.exec([...schemas, ...files.sources.map(({ text }) => text)].join("\n")) ?? [];
  return valuesFor(name, kind)[0];
}

/**
 * Finds the definitions of the handler and the body schema that a route refers to by name. The last name comes first.
 */
function namedBy(files: ProjectFiles, { code }: Handler): readonly Handler[] {
  const [call = ""] = code.split(/=>|\bfunc(?:tion)? ?\(|;|\)\n(?!\s*\))/);
  const names = [...call.replaceAll(/["'`][^"'`]*["'`]/g, "").matchAll(/(?:(\w+)\.)?(\w{3,})/g)].slice(1).reverse();
  const passedOn = code.matchAll(/=>\s*(?:(\w+)\.)?(\w+)\(req(?:uest)?, /g);
  return [...names, ...passedOn].flatMap(([, owner = "", name = ""]) => {
    const stem = owner.toLowerCase().replace(/s?(controller|handler)s?$/, "");
    const all = definitionsOf(files, name, "function|func|const|async|static|public|exports|\\)");
    return ranked(
      all,
      ({ source }) =>
        -Number(source.path.toLowerCase().includes(stem)) - Number(/controller|handler/i.test(source.path)),
    ).slice(0, DEFINITIONS_MAX);
  });
}

function definitionsOf({ sources }: ProjectFiles, name: string, keywords: string): readonly Handler[] {
  const pattern = new RegExp(
    `(?:${keywords})(?<!\\w ?\\.)[ .]?\\b${name}\\b(?! *[,;)])|^[ \\t]*${name} *[=:] *(?:async|\\()`,
    "m",
  );
  return sources.flatMap((source) => {
    const at = source.text.includes(name) ? source.text.search(pattern) : -1;
    if (at < 0) return [];
    const [code = ""] = source.text.slice(at, at + HANDLER_CHARACTERS).split(/(?<=\n\}.*)\n|\n\n\n/);
    return { source, code };
  });
}

/** The fields of the class, record, struct, serializer, or schema into which the body is read. */
function ofType(files: ProjectFiles, handler: Handler): readonly Field[] {
  const { code } = handler;
  const [, variable] = /(?:Decode|Bind\w*|BodyParser|Unmarshal|(?:read|decode)JSON)\([^&)]*&(\w+)/i.exec(code) ?? [];
  const inline = code.search(
    new RegExp(`var ${variable} struct|^const \\w+ = (?:z|Joi|yup)\\b|\\bbody: *\\{(?=[^}]*properties)`),
  );
  if (inline >= 0) return fieldsOf({ ...handler, code: code.slice(inline) });
  const [name] = [
    /@Body\([^\n]*?\)\s*\w+:\s*(\w+)/,
    /@RequestBody\s+(?:@\w+\s+|final\s+)*(?:\w+:\s*)?(?:\w+\.)*(\w+)/,
    /(\w+)\.(?:safeParse|parse|validate)\w*\([\w.]*body\b/,
    /(\w+Serializer)\(\s*data=/,
    /(\w+Serializer)\b/,
    new RegExp(`\\b${variable} (?::= &?)?(?:\\w+\\.)?([A-Za-z]\\w+)(?=[{,)\\n])`),
  ].flatMap((pattern) => pattern.exec(code)?.slice(1) ?? []);
  return ofDefinition(files, handler, name);
}

/** Reads the body's fields from its TypeScript type annotation, or from the schema of a Fastify route. */
function ofAnnotation(files: ProjectFiles, handler: Handler): readonly Field[] {
  const { code } = handler;
  const inline = code.search(/\bBody: *\{/);
  if (inline >= 0) return ofObject(code.slice(inline));
  const found = /\bbody as (\w+)|: (\w+) = req(?:uest)?\.body\b|\b(?:Body|schema: *\{[^}]*?\bbody): (\w+)/.exec(code);
  return ofDefinition(files, handler, found?.slice(1).find(Boolean));
}

function ofDefinition(files: ProjectFiles, handler: Handler, name: string | undefined): readonly Field[] {
  const all = name === undefined ? [] : definitionsOf(files, name, "class|record|type|interface|const");
  const [found] = ranked(all, ({ source }) => Number(source !== handler.source));
  return found === undefined ? [] : fieldsOf(found);
}

function fieldsOf({ source: { path }, code }: Handler): readonly Field[] {
  const pairs = (text: string, pattern: RegExp): readonly Field[] =>
    [...text.matchAll(pattern)].map(({ groups = {} }) => [
      groups["name"] ?? "",
      `${groups["type"] ?? ""} ${groups["rule"] ?? ""}`,
    ]);
  if (path.endsWith(".go"))
    return pairs(code.split(/\n\t?\}/)[0] ?? "", /(?<type>\S+)\s+`.*json:"(?<name>\w+)(?<rule>.*)/g);
  const bare = code
    .replaceAll(/@JsonProperty\("(\w+)"\)([^;,)]*? )\w+(?=\s*[;,)])/g, "$2$1")
    .replaceAll(/@[\w.]+(\((?:"[^"]*"|[^)"])*\))?/g, "");
  if (path.endsWith(".kt"))
    return pairs(bare.split(/\)\s*(?:\{|\n|$)/)[0] ?? "", /va[lr] (?<name>\w+): (?<type>[\w<>]+)(?![\w<>?])/g);
  if (path.endsWith(".java") && code.startsWith("record"))
    return pairs(bare.split("{")[0] ?? "", /(?<type>[\w<> ]*[\w>]) (?<name>\w+)\s*[,)]/g);
  if (path.endsWith(".java")) return pairs(bare, /private (?!static)(?:final )?(?<type>[\w<>]+) (?<name>\w+)\s*;/g);
  if (code.startsWith("class") && !path.endsWith(".py"))
    return pairs(
      // Removes the options of decorators, such as a message. They would look like the members of a nested object.
      code.replaceAll(/@\w+\((?:[^()]|\([^()]*\))*\)/g, (decorator) => decorator.replace(/\{.*\}/s, "")),
      /(?<=[{;])(?<rule>[^;]*?)^\s+(?:@.*\) )?(?:readonly |public )*(?<name>\w+)!?: (?<type>[^;\n]+);/gm,
    );
  if (!path.endsWith(".py")) return ofObject(code);
  const [, listed = ""] = /\bfields\s*=\s*[[(]([^\])]*)/.exec(code) ?? [];
  return [
    ...(listed.match(/\w+/g) ?? []).map((one): Field => [one, ""]),
    ...pairs(code, /(?<name>\w+) = serializers\.(?<type>\w+)/g),
  ];
}

/** The members of the first object in the code: an interface, or a schema of zod, Joi, or JSON Schema. */
function ofObject(code: string): readonly Field[] {
  const members = [""];
  let depth = 0;
  for (const character of code.slice(code.indexOf("{") + 1).replaceAll(/\/\/.*/g, "")) {
    depth += Number("{[(".includes(character)) - Number("}])".includes(character));
    if (depth < 0) break;
    if (depth === 0 && ",;".includes(character)) members.push("");
    else members[members.length - 1] += character;
  }
  const fields = members.flatMap((member): readonly Field[] => {
    const [, name, type = ""] = /^\s*(?:readonly )?["']?(\w+)["']?:(.*)/s.exec(member) ?? [];
    return name === undefined || /optional\(\)\s*$/.test(type) ? [] : [[name, type]];
  });
  const holder = fields.find(([name, type]) => /^(body|properties)$/.test(name) && type.includes("{"));
  return holder === undefined
    ? fields.map(([name, type]) => [name, type.replace(/^\s*\{(?![\s\S]*properties)/, "")])
    : ofObject(holder[1]);
}

/** Finds the body fields that the handler accesses, as in `body.amount`. */
function ofUses(code: string): readonly Field[] {
  const [, names = ""] = /\{([^{}]*)\}(?:: \w+)?\s*=[^;{]*?(?:\bbody\b|json\(|text\(req)/.exec(code) ?? [];
  const [, variable = "data"] =
    /(\w+)\s*=\s*(?:await )?(?:json\.loads\(|request\.(?:(?:get_)?json|data)\b(?!\.get|\[))/.exec(code) ?? [];
  const uses = code.matchAll(
    new RegExp(
      `\\b(?:body|request\\.(?:data|json|form|POST)|${variable})(?:\\[["'](\\w+)|\\.get\\(["'](\\w+))|\\bbody\\??\\.(\\w+)\\b(?!\\()|loads\\([\\w.]+\\)\\[["'](\\w+)|(?<![.\\w])body\\(["'](\\w+)`,
      "g",
    ),
  );
  const all = [
    ...names.split(",").map((one) => /\w+/.exec(one)?.[0]),
    ...[...uses].map((one) => one.slice(1).find(Boolean)),
  ];
  return [...new Set(all)].flatMap((name) => (name === undefined ? [] : [[name, ""] as const]));
}
