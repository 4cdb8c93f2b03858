/** Refuses a file that is binary, or that mixes encodings, because its values would be misread. */
import { isUnicode, savedText } from "../../core/file-encodings.ts";

/**
 * Returns null if the bytes are not text. For a file that is only partly UTF-8, returns the first invalid line as
 * `mixedAt`.
 */
export function decodedText(bytes: Buffer): string | { readonly mixedAt: number } | null {
  const text = savedText(bytes);
  if (text.includes("\0")) return null;
  const line = isUnicode(bytes) ? null : mixedAt(bytes);
  return line === null ? text : { mixedAt: line };
}

function mixedAt(bytes: Buffer): number | null {
  const lines = bytes.toString("utf8").split("\n");
  const isBroken = (line: string): boolean => line.includes("\uFFFD");
  return lines.some((line) => !isBroken(line) && /[^\0-\x7f]/.test(line)) ? lines.findIndex(isBroken) + 1 : null;
}
