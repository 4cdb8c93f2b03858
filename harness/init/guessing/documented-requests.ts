/**
 * Extracts example requests from a project's README, docs, and `.http` files. They are good guesses, because their
 * authors have tried them.
 */
import { join } from "node:path";
import { isMap, parseJson } from "../../core/json.ts";
import type { Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";

export interface Documented {
  readonly path: string;
  readonly headers: Headers;
  readonly body: Written;
}

const PAGE = /(^|\/)(readme|api)[\w.-]*\.md$|\.(http|rest)$/i;
/**
 * Matches a curl command, or a line such as `POST /orders`. URLs of remote hosts do not match, because they belong to
 * other services.
 */
const REQUEST =
  /(?:\bcurl\b(?:[^\n]|\\\n)*?|\bPOST\b[\s`*|"']*)(?:(?:https?:\/\/)?(?:localhost|127\.0\.0\.1)(?::\d+)?|\$\{?\w+\}?|\{\{\w+\}\}|(?<=POST[\s`*|]+))(\/[\w/{}:<>$.-]*)/g;
const HEADER = /(?:^|-H +["']|--header +["'])([a-z]+(?:-[a-z]+)+|authorization): *([^"'\n]+)/gim;
/** Matches a paragraph about optional headers. Those headers are skipped, because one may turn on a test mode. */
const OPTIONAL = /^\W*optional headers?\b.*\s*(?:.+\n?)+/gim;
const REMARK = /\s+(?:\(|#|\/\/|<-).*/;
const EXAMPLE_CHARACTERS = 1_500;

export function documentedRequests(files: ProjectFiles, method = "POST"): readonly Documented[] {
  return examplesIn(files, method).flatMap(({ path, text }) => {
    const body = firstObjectIn(text.replace(path, "").replaceAll('\\"', '"'));
    return body ? { path, headers: headersIn(text), body } : [];
  });
}

/**
 * The headers of the first example for this path, even if it has no body. `$NAME` is replaced by the variable in `env`.
 */
export function documentedHeaders(files: ProjectFiles, path: string, env: Written): Headers {
  const { text = "" } = examplesIn(files, "POST").find((one) => one.path === path) ?? {};
  return headersWith(text, env);
}

/** Extracts the headers of a curl command. `$NAME` is replaced by the variable in `env`. */
export function headersWith(text: string, env: Written): Headers {
  return headersIn(
    text.replaceAll(/\$\{?(\w+)\}?|<(\w+)>/g, (whole, one, other) => String(env[one ?? other] ?? whole)),
  );
}

function examplesIn(files: ProjectFiles, method: string): readonly { readonly path: string; readonly text: string }[] {
  const others = ["../README.md", ...["api.md", "API.md", "README.md"].map((name) => join("docs", name))];
  return [...files.paths.filter((path) => PAGE.test(path)), ...others].flatMap((page) => {
    const text = files.text(page).replaceAll(/^.{2000,}$/gm, "");
    const found = [...text.matchAll(REQUEST)];
    return found.flatMap(({ 0: whole, 1: path = "", index }, number) => {
      const end = Math.min(found[number + 1]?.index ?? text.length, index + EXAMPLE_CHARACTERS);
      const example =
        text
          .slice(index, end)
          .split(whole.startsWith("curl") ? /\n\s*(?:\n|```)/ : /\n\W*(?:response|returns|GET )/i)[0] ?? "";
      const [, shown = "POST"] = /(?:-X|--request) *(PUT|PATCH|DELETE|GET)/.exec(example) ?? [];
      return shown === method ? { path, text: example } : [];
    });
  });
}

function headersIn(example: string): Headers {
  const headers = [...example.replaceAll(OPTIONAL, "").matchAll(HEADER)]
    .map(([, name = "", value = ""]) => [name.toLowerCase(), value.replace(REMARK, "").trim()] as const)
    .filter(([name, value]) => !/^content-/.test(name) && !/[$<{`]|\.\.\.|[^ -~]/.test(value));
  return Object.fromEntries(headers);
}

function firstObjectIn(text: string): Written | undefined {
  const from = text.search(/\{\s*"/);
  const ends = from < 0 ? [] : [...text.matchAll(/\}/g)].filter(({ index }) => index > from);
  return ends
    .map(({ index }) => parseJson(text.slice(from, index + 1).replaceAll(/"'"?\$\{?\w+\}?"?'"/g, '"1"')))
    .find(isMap);
}
