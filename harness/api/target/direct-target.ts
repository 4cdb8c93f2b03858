/** A target that is described by options alone, for a first look: `--url … --request 'POST /orders' --body @order.json`. */

import { readFile } from "node:fs/promises";
import { Failure, messageOf } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { foundSecret } from "../../target-file/mistake.ts";
import { parseTarget } from "../../target-file/target-file.ts";

export interface DirectOptions {
  readonly url?: readonly string[];
  readonly request?: string;
  readonly body?: string;
  readonly header?: readonly string[];
  readonly success?: readonly string[];
  readonly outcome?: readonly string[];
  readonly contract?: string;
}

export async function directTarget(options: DirectOptions): Promise<DescribedTarget> {
  const [, method, path] = /^([A-Z]+) (\/\S*)$/.exec(options.request ?? "") ?? [];
  if (method === undefined || path === undefined) {
    throw new Failure(
      "usage",
      `--request: found ${options.request ?? "nothing"}, expected a method and a path such as 'POST /orders'`,
    );
  }
  const body = options.body === undefined ? {} : { body: await bodyText(options.body) };
  const input = {
    name: nameOf(options.url ?? []),
    urls: options.url,
    callers: { caller: { headers: headersIn(options.header ?? []) } },
    operations: {
      request: {
        request: { method, path, ...body },
        success: (options.success ?? ["200", "201", "202"]).map(Number),
        outcome: options.outcome ?? [],
      },
    },
    contract: { extends: options.contract ?? "strict" },
  };
  return parseTarget(input, process.cwd(), (mistakes) => {
    const lines = mistakes.map(({ message }) => `  ${message}`);
    return new Failure("usage", `the options do not describe a target:\n${lines.join("\n")}`);
  });
}

function nameOf([url = ""]: readonly string[]): string {
  return URL.canParse(url)
    ? new URL(url).host.replaceAll(/[^A-Za-z0-9._-]/g, "-").replace(/^[^A-Za-z0-9]+/, "")
    : "target";
}

export async function bodyText(given: string): Promise<string> {
  return given.startsWith("@") ? fileText(given.slice(1), "--body: ") : given;
}

/** `place`: what stands before the name of a file that cannot be read. */
export async function fileText(file: string, place = ""): Promise<string> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    throw new Failure("usage", `${place}${file} cannot be read (${messageOf(error)})`, { cause: error });
  }
}

/** The values of a repeated header are joined, as HTTP does. */
export function headersIn(lines: readonly string[]): Record<string, string> {
  const byName = [...grouped(lines.map(headerOf), ([name]) => name.toLowerCase())];
  return Object.fromEntries(
    byName.map(([name, same]) => [same[0][0], same.map(([, value]) => value).join(name === "cookie" ? "; " : ", ")]),
  );
}

export function headerOf(line: string): [string, string] {
  const [, name, value] = /^([^:\s]+):\s*(.*)$/.exec(line) ?? [];
  if (name === undefined || value === undefined) {
    throw new Failure("usage", `--header: found ${foundSecret(line)}, expected 'name: value'`);
  }
  return [name, value];
}
