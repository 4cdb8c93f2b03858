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
