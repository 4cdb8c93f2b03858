/**
 * Rewrites httpYac's extensions of `.http` files in the syntax of the other tools, and reports those that cannot be
 * rewritten.
 */
import { statementsOf } from "./script-constants.ts";

export const NAME = /^\s*(?:#|\/\/)\s*@name[\s=]+([\w-]+)/m;
export const BETWEEN_REQUESTS = /^\s*###.*$/m;
const BLOCK_COMMENT = /^[ \t]*\/\*(?:(?!\*\/).)*\*\/[ \t]*$|^[ \t]*\/\*(?!.*\*\/)[\s\S]*?\*\/[ \t]*$/gm;
const ASSERTION = /^[ \t]*\?\?\s.*\n?/gm;
/** A script block. Unlike a variable on its own line, it contains a line break or an assignment. */
const SCRIPT =
  /^[ \t]*\{\{(?:([@+][\w@+ ]*)?[ \t]*\n([\s\S]*?)\n[ \t]*|( *(?:exports|\$global)\.\w+ *=.*))\}\}[ \t]*$/gm;
const EXPORT = /^(?:(?:module\.)?exports\.|(?=\$global\.))([\w$.]+)\s*=(?!=)\s*(.*)$/s;
const IMPORT = /^[ \t]*(?:#|\/\/)\s*@import\s+(.*\S)/gm;
const REQUEST = /^(?:(?:GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|GRAPHQL) +(?:\/|\{\{|localhost|https?:)|https?:\/\/)/im;
/** A request line starts a new request even without `###`. The comments above it belong to that request. */
const NEXT_REQUEST = /\n\n(?=(?:(?:#|\/\/).*\n)*(?:GET|POST|PUT|PATCH|DELETE) +(?:\/|\{\{|https?:))/;
const UNSENT = /^\s*(?:#|\/\/)\s*@disabled(?: +true)? *$|^(?:GRPC|SSE|EVENTSOURCE|WSS?|WEBSOCKET|MQTTS?|AMQP) +\S/m;
const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/^\s*(?:#|\/\/)\s*@loop\b/m, "@loop"],
  [/^\s*(?:#|\/\/)\s*@disabled +(?!false)\S/m, "@disabled with a condition"],
  [/^\.\.\.\w+ *$/m, "headers from a script (...name)"],
];

/** `include` reads a file that an `@import` line names. */
export function withoutHttpyac(text: string, include: (path: string) => string | null): string {
  const own = blocksOf(text);
  const whole = own.join("\n");
  const needed = [...whole.matchAll(/@(?:force)?ref\s+([\w-]+)/gi)].map(([, name]) => name);
  const imported = [...new Set([...whole.matchAll(IMPORT)].map(([, path = ""]) => path))]
    .flatMap((path) => blocksOf(include(path) ?? ""))
    .filter((block) => !REQUEST.test(block) || needed.includes(NAME.exec(block)?.[1]));
  const blocks = [...imported, ...own];
  const names = new Set(blocks.map((block) => NAME.exec(block)?.[1]));
  return blocks
    .join("\n###\n")
    .replaceAll(
      /\{\{\s*([\w-]+)(?!\.(?:response|request)\.)([.[][\w.[\]]+)\s*\}\}/g,
      (variable, name: string, path: string) => (names.has(name) ? `{{${name}.response.body.$${path}}}` : variable),
    );
}

/** Returns an error message if the request in this block uses an unsupported httpYac feature. */
export function httpyacProblem(block: string): string | undefined {
  const [, feature] = UNSUPPORTED.find(([pattern]) => pattern.test(block)) ?? [];
  return feature && `it uses ${feature} of httpYac, and init runs no script: write the request out`;
}

function blocksOf(text: string): readonly string[] {
  return text
    .replaceAll(/\r\n?/g, "\n")
    .replaceAll(BLOCK_COMMENT, "//")
    .replaceAll(ASSERTION, "")
    .replaceAll(/^(@[\w.-]+)\s*:=/gm, "$1 =")
    .split(BETWEEN_REQUESTS)
    .flatMap(requestsOf)
    .filter((block) => !UNSENT.test(block))
    .map(withPlainScripts);
}

function requestsOf(block: string): readonly string[] {
  // Does not split a batch body, whose parts look like requests.
  if (/^content-type:\s*(multipart\/mixed|text\/)/im.test(block)) return [block];
  const [first = "", ...others] = block.split(NEXT_REQUEST);
  return REQUEST.test(first) ? [first, ...others] : [`${first}\n\n${others[0] ?? ""}`, ...others.slice(1)];
}

function withPlainScripts(block: string): string {
  return block.replaceAll(SCRIPT, (_, event = "", lines: string | undefined, line: string, at: number) => {
    const isAfter = /response|after/.test(event) || (!/request/.test(event) && REQUEST.test(block.slice(0, at)));
    const statements = statementsOf(lines ?? line).map((one) => one.replace(EXPORT, 'client.global.set("$1", $2)'));
    // Mark exports inside a nested block as unknown, because their values are not constant.
    const inner = [...statements.join("\n").matchAll(/\bexports\.(\w+)\s*=(?!=)/g)];
    const unknown = inner.map(([, name]) => `client.global.set("${name}", undefined)`);
    return `${isAfter ? ">" : "<"} {%\n${[...statements, ...unknown].join(";\n").replaceAll("%}", "% }")}\n%}`;
  });
}
