/** What the value of a curl option stands for: it may name a file, or need encoding. */
import { readFileSync } from "node:fs";
import { Failure, messageOf } from "../../core/fail.ts";
import type { CurlOption } from "./options.ts";

export function dataOf(option: CurlOption): string {
  const { name, value } = option;
  if (name === "url-query" && value.startsWith("+")) return value.slice(1);
  if (name === "data-urlencode" || name === "url-query") return encodedField(option);
  if (name === "data-raw" || !value.startsWith("@")) return value;
  const text = fileText(option, value.slice(1));
  return name === "data" || name === "data-ascii" ? text.replaceAll(/[\r\n]/g, "") : text;
}

/** `content`, `=content`, `name=content`, `@file`, or `name@file`. */
function encodedField(option: CurlOption): string {
  const [, name = "", sign, rest = option.value] =
    /^([^=]*)(=)(.*)$/s.exec(option.value) ?? /^([^@]*)(@)(.*)$/s.exec(option.value) ?? [];
  return `${name && `${name}=`}${withNames(encodeURIComponent(sign === "@" ? fileText(option, rest) : rest))}`;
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

/** A value without `=` names a cookie jar. Only the cookies of this URL are taken from it. */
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

function fileText({ name }: CurlOption, path: string): string {
  try {
    return readFileSync(path, "utf8").replace(/^\ufeff/, "");
  } catch (error) {
    throw new Failure("usage", `--${name} of the curl command: ${path} cannot be read (${messageOf(error)})`, {
      cause: error,
    });
  }
}
