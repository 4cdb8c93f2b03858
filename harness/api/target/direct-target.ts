/** A target that is described by options alone, for a first look: `--url … --request 'POST /orders' --body @order.json`. */

import { readFile } from "node:fs/promises";
import { Failure, messageOf } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { isMap, parseJson } from "../../core/json.ts";
import { isHonoured, reachLikeCurl } from "../../http/curl/curl-access.ts";
import { connectionOptions, curlRequest } from "../../http/curl/curl-request.ts";
import { flagOf } from "../../http/curl/options.ts";
import { unexpandedIn } from "../../http/curl/words.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { isFormText } from "../../operations/detect/given-request.ts";
import { foundSecret } from "../../target-file/mistake.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { type DirectOptions, remoteOf, requestLineOf } from "./direct-options.ts";
import { directRequest } from "./direct-request.ts";

/** Expands `--curl` into the equivalent flags. Flags that the user also gave take precedence. */
export async function withoutCurl({ curl, ...options }: DirectOptions): Promise<DirectOptions> {
  if (curl === undefined) return options;
  const text = (curl.startsWith("@") ? await fileText(curl.slice(1), "--curl: ") : curl).trim().replace(/^\$ /, "");
  const words = [/^curl(\.exe)?\s/.test(text) ? text : `curl ${text}`];
  const { origin, sample } = curlRequest(words);
  const { header = [] } = options;
  const replaced = header.map((line) => headerOf(line)[0].toLowerCase());
  // Drops the default content type. The run sets it itself, and a replay would ask the user for it as if it were a
  // secret.
  const usualType = isFormText(sample.body) ? "application/x-www-form-urlencoded" : "application/json";
  const isUsual = (name: string, value: string) => name === "content-type" && value === usualType && sample.body !== "";
  const pasted = Object.entries(sample.headers).filter(
    ([name, value]) => !replaced.includes(name) && !isUsual(name, value),
  );
  return {
    url: [origin],
    request: `${sample.method} ${sample.path}`,
    ...(sample.body !== "" && { body: sample.body }),
    connection: connectionOptions(words),
    unexpanded: unexpandedIn(text),
    ...options,
    header: [...pasted.map(([name, value]) => `${name}: ${value}`), ...header],
  };
}

export async function directTarget(options: DirectOptions): Promise<DescribedTarget> {
  const { method, path } = requestLineOf(options.request, "--request");
  const sample = { method, path, headers: headersIn(options.header ?? []), body: await bodyText(options.body ?? "") };
  const { request, headers, placement } = directRequest(sample, options);
  const { statuses, envelope } = successIn(options.success ?? []);
  const input = {
    ...(envelope && { envelope }),
    name: nameOf(options.url ?? []),
    urls: options.url,
    callers: callersOf(headers, options),
    operations: {
      request: {
        request,
        ...(options.otherQuery !== undefined && { query: options.otherQuery.replace(/^\?/, "") }),
        ...(options.invalid !== undefined && { invalid: invalidFieldsIn(options.invalid) }),
        ...(statuses.length > 0 && { success: statuses.map(Number) }),
        outcome: options.outcome?.filter((field) => field !== "none") ?? [],
      },
    },
    contract: {
      ...(options.contract !== undefined && { extends: options.contract }),
      ...(placement && { key: { placement } }),
      ...(options.volatile && { replay: { volatile: options.volatile } }),
    },
  };
  const target = parseTarget(input, process.cwd(), (mistakes) => {
    const lines = mistakes.map(({ message }) => `  ${inFlags(message)}`);
    return new Failure("usage", `the options do not describe a target:\n${lines.join("\n")}`);
  });
  for (const url of target.file.urls ?? []) reachLikeCurl(new URL(url), options.connection ?? []);
  return { ...target, remote: remoteOf(options), warnings: [...(target.warnings ?? []), ...curlWarnings(options)] };
}

function callersOf(headers: Headers, { otherUser, otherCredential }: DirectOptions) {
  const renewed = otherCredential && otherHeaders(headers, otherCredential, "--other-credential", "a second token");
  const other = otherUser && otherHeaders(headers, otherUser, "--other-user", "a second user");
  return {
    caller: { headers, ...(renewed && { also: [{ headers: renewed }] }) },
    ...(other && { other: { headers: other } }),
  };
}

/** The first user's headers, overridden by the `lines` of a flag. */
function otherHeaders(first: Headers, lines: readonly string[], flag: string, expected: string): Headers {
  const lowerCased = (headers: Headers): Headers =>
    Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  const [shared, own] = [lowerCased(first), lowerCased(headersIn(lines, flag))];
  if (Object.entries(own).every(([name, value]) => shared[name] === value))
    throw new Failure("usage", `${flag}: found the first user's header, expected that of ${expected}`);
  return { ...shared, ...own };
}

function invalidFieldsIn(text: string): object {
  const fields = parseJson(text);
  if (isMap(fields)) return fields;
  throw new Failure("usage", `--invalid: found no JSON object, expected fields such as '{"amount":-1}'`);
}

/** Splits `--success` into statuses, and values of a field such as `/code=0`. `/error=` says that a success lacks the field. */
function successIn(items: readonly string[]) {
  const fields = items.filter((one) => one.startsWith("/")).map((one) => one.split(/=(.*)/s));
  const [pointer] = fields[0] ?? [];
  if (fields.some(([other, value]) => other !== pointer || value === undefined))
    throw new Failure(
      "usage",
      `--success: found ${items.join(",")}, expected values of one field, such as /code=0,/code=1`,
    );
  const success = fields.flatMap(([, value]) => value || []);
  return { statuses: items.filter((one) => !one.startsWith("/")), envelope: pointer && { pointer, success } };
}

function curlWarnings({ connection = [], unexpanded = [] }: DirectOptions): readonly string[] {
  const ignored = new Set(connection.filter((one) => !isHonoured(one)).map(flagOf));
  return [
    ...(ignored.size > 0 ? [`Idemproof ignores ${[...ignored].join(", ")} of the curl command`] : []),
    ...unexpanded.map(
      (text) =>
        `${text} in the curl command stays text, because no shell runs it: write its value, or an exported variable in capitals`,
    ),
  ];
}

/** Maps paths in a target file to their flags, for error messages. */
const FLAGS: readonly (readonly [RegExp, string])[] = [
  [/^contract\.extends/, "--contract"],
  [/^operations\.request\.(outcome|success|invalid)[^:]*/, "--$1"],
  [/^operations\.request\.request\.(body|form)[^:]*|request\.body/g, "--body"],
  [/^operations\.request\.request[^:]*/, "--request"],
  [/^callers\.caller\.headers\.?/, "--header "],
  [/^callers\.caller\.also\S*headers\.?/, "--other-credential "],
  [/^callers\.other\.headers\.?/, "--other-user "],
  [/^operations\.request\.query/, "--other-query"],
  [/^contract\.replay\.volatile[^:]*/, "--volatile"],
  [/^urls[^:]*/, "--url"],
];

function inFlags(message: string): string {
  return FLAGS.reduce((text, [place, flag]) => text.replace(place, flag), message);
}

function nameOf([url = ""]: readonly string[]): string {
  return URL.canParse(url)
    ? new URL(url).host.replaceAll(/[^A-Za-z0-9._-]/g, "-").replace(/^[^A-Za-z0-9]+/, "")
    : "target";
}

export async function bodyText(given: string): Promise<string> {
  return given.startsWith("@") ? fileText(given.slice(1), "--body: ") : given;
}

/** `place` is the prefix of the error message if the file cannot be read. */
export async function fileText(file: string, place = ""): Promise<string> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    throw new Failure("usage", `${place}${file} cannot be read (${messageOf(error)})`, { cause: error });
  }
}

/** The values of a repeated header are joined, as HTTP does. */
export function headersIn(lines: readonly string[], flag?: string): Record<string, string> {
  const byName = [
    ...grouped(
      lines.map((line) => headerOf(line, flag)),
      ([name]) => name.toLowerCase(),
    ),
  ];
  return Object.fromEntries(
    byName.map(([name, same]) => [same[0][0], same.map(([, value]) => value).join(name === "cookie" ? "; " : ", ")]),
  );
}

export function headerOf(line: string, flag = "--header"): [string, string] {
  const [, name, value] = /^([^:\s]+):\s*(.*)$/.exec(line) ?? [];
  if (name === undefined || value === undefined) {
    throw new Failure("usage", `${flag}: found ${foundSecret(line)}, expected 'name: value'`);
  }
  return [name, value];
}
