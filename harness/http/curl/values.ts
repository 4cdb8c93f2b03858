/** Resolves the values of curl options: reads the files that they name, and applies URL encoding. */

import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { Failure, messageOf } from "../../core/fail.ts";
import type { Part } from "../samples/multipart.ts";
import type { CurlOption } from "./options.ts";

export function dataOf(option: CurlOption): string {
  const { name, value } = option;
  if (name === "url-query" && value.startsWith("+")) return value.slice(1);
  if (name === "data-urlencode" || name === "url-query") return encodedField(option);
  if (name === "data-raw" || !value.startsWith("@")) return value;
  const text = fileText(option, value.slice(1));
  return name === "data" || name === "data-ascii" ? text.replaceAll(/[\r\n]/g, "") : text;
}

/**
 * Encodes a `--data-urlencode` value, which has the form `content`, `=content`, `name=content`, `@file`, or
 * `name@file`.
 */
function encodedField(option: CurlOption): string {
  const [, name = "", sign, rest = option.value] =
    /^([^=]*)(=)(.*)$/s.exec(option.value) ?? /^([^@]*)(@)(.*)$/s.exec(option.value) ?? [];
  return `${name && `${name}=`}${withNames(encodeURIComponent(sign === "@" ? fileText(option, rest) : rest))}`;
}

/** Parses a `--form` value: `name=content`, `name="content"`, or `name=<file`, each with an optional `;type=`. */
export function partOf(option: CurlOption): Part {
  const [, name, content = ""] = /^([^=]+)=(.*)$/s.exec(option.value) ?? [];
  if (name === undefined)
    throw new Failure("usage", `found --${option.name} without a name in the curl command, expected name=value`);
  if (option.name === "form-string") return [name, content];
  const [, quoted, bare = "", rest = ""] = /^\s*(?:"((?:\\.|[^"\\])*)"|([^;]*))(.*)$/s.exec(content) ?? [];
  if (bare.startsWith("@") || /;\s*(filename|headers|encoder)=/.test(rest))
    throw new Failure(
      "usage",
      `found an upload in --form ${name} of the curl command, expected only text fields: a target file cannot upload a file`,
    );
  const text = bare.startsWith("<") ? fileText(option, bare.slice(1)) : bare.trim();
  return [name, quoted?.replaceAll(/\\(["\\])/g, "$1") ?? text, /;\s*type=(.+)/.exec(rest)?.[1]];
}

/** Undoes the percent-encoding of `${name}`. */
export function withNames(encoded: string): string {
  return encoded.replaceAll(
    /(?:\$|%24)%7B((?:[\w:]|%3A)+)%7D/g,
    (_, name: string) => `\${${decodeURIComponent(name)}}`,
  );
}

export function headerLines(option: CurlOption): readonly string[] {
  return option.value.startsWith("@") ? fileText(option, option.value.slice(1)).split(/\r?\n/) : [option.value];
}

/**
 * Reads a `--cookie` value. Without `=`, it names a cookie jar file, from which only the cookies for this URL are
 * taken.
 */
export function cookiesOf(option: CurlOption, { hostname, pathname }: URL): readonly string[] {
  if (option.value.includes("=")) return [option.value];
  if (option.value === "") return [];
  return fileText(option, option.value)
    .split(/\r?\n/)
    .flatMap((line) => {
      const [domain = "", , path = "", , , name, value = ""] = line.replace(/^#HttpOnly_/, "").split("\t");
      const isOwn = `.${hostname}`.endsWith(domain.replace(/^\.?/, ".")) && pathname.startsWith(path);
      return name !== undefined && isOwn ? [`${name}=${value}`] : (/^set-cookie:\s*([^;]+)/i.exec(line)?.[1] ?? []);
    });
}

/** Fills in each `${env:NAME}`. `place`: the part of the command, for the error. */
export function withVariables(text: string, place: string): string {
  return text.replaceAll(/\$\{env:(\w+)\}/g, (_, name: string) => {
    const value = process.env[name];
    if (value !== undefined) return value;
    throw new Failure(
      "usage",
      `found $${name} in ${place} of the curl command, expected this environment variable to be set`,
    );
  });
}

function fileText({ name }: CurlOption, path: string): string {
  return fileBytes(name, path)
    .toString()
    .replace(/^\ufeff/, "");
}

/** `name`: the option that names the file. */
export function fileBytes(name: string, path: string): Buffer {
  try {
    return readFileSync(path.replace(/^~(?=\/)/, homedir));
  } catch (error) {
    throw new Failure("usage", `--${name} of the curl command: ${path} cannot be read (${messageOf(error)})`, {
      cause: error,
    });
  }
}
