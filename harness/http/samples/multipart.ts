/**
 * A target file has no setting for multipart forms. So such a body is written as text, and its fields are found by
 * patterns.
 *
 * `FormData` cannot write that text: its boundary is random, and it turns a field with a type into a file. Nor does it
 * tell where a field is in the text.
 */
import type { KeyPlace } from "./key-place.ts";

const BOUNDARY = "idemproof-boundary";
export const MULTIPART_TYPE = `multipart/form-data; boundary=${BOUNDARY}`;

export type Part = readonly [name: string, value: string, type?: string | undefined];

export function multipartText(parts: Iterable<Part>): string {
  const texts = [...parts].map(([name, value, type]) => {
    const head = `content-disposition: form-data; name="${name.replaceAll(/["\r\n]/g, encodeURIComponent)}"`;
    return `--${BOUNDARY}\r\n${head}${type ? `\r\ncontent-type: ${type}` : ""}\r\n\r\n${value}\r\n`;
  });
  return `${texts.join("")}--${BOUNDARY}--\r\n`;
}

/**
 * Returns the multipart fields that have a one-line value and a simple name, each with a pattern that finds its value.
 */
export function multipartFields(body: string): readonly { name: string; value: string; pattern: string }[] {
  return [...body.matchAll(/; name="([\w-]+)"\r\n\r\n(.*)\r\n--/g)].map(([, name = "", value = ""]) => ({
    name,
    value,
    pattern: String.raw`name="${name}"\r\n\r\n(.*?)\r\n`,
  }));
}

/**
 * The multipart fields that hold neither the key nor a placeholder. Repeated names are dropped, because a pattern finds
 * only the first field with a name.
 */
export function freeParts(body: string, key: KeyPlace): ReturnType<typeof multipartFields> {
  return multipartFields(body)
    .filter(({ name }, index, all) => all.findIndex((one) => one.name === name) === index)
    .filter(({ pattern, value }) => !value.includes("${") && !("body" in key && key.body === pattern));
}
