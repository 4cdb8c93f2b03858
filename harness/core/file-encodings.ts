/**
 * Decodes a file in the encodings that editors, spreadsheets, and PowerShell save. Each function drops the byte order
 * mark.
 *
 * No library does this in one call: `whatwg-encoding` must be told whether a file is UTF-8 or Windows-1252, and
 * `chardet` misreads the `£` of a short file. Both miss UTF-16 without a byte order mark.
 */
import { isUtf8 } from "node:buffer";
import { createRequire } from "node:module";

/** Decodes UTF-8 or UTF-16. An invalid byte becomes U+FFFD, and leaves the rest intact. */
export function unicodeText(bytes: Buffer): string {
  return new TextDecoder(utf16Of(bytes) ?? "utf-8").decode(bytes);
}

/** Decodes UTF-8 or UTF-16, and any other file as Windows-1252. */
export function savedText(bytes: Buffer): string {
  if (isUnicode(bytes)) return unicodeText(bytes);
  // Use `iconv-lite`, because some Node.js releases decode windows-1252 as Latin-1, which has no euro sign.
  const iconv = createRequire(import.meta.url)("iconv-lite") as typeof import("iconv-lite");
  return iconv.decode(bytes, "windows-1252");
}

export function isUnicode(bytes: Buffer): boolean {
  return utf16Of(bytes) !== undefined || isUtf8(bytes);
}

function utf16Of(bytes: Buffer): "utf-16le" | "utf-16be" | undefined {
  const start = bytes.toString("hex", 0, 2);
  if (start === "fffe" || bytes[1] === 0) return "utf-16le";
  return start === "feff" || bytes[0] === 0 ? "utf-16be" : undefined;
}
