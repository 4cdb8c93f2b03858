/** Decodes a file in the encodings that editors, spreadsheets, and PowerShell save. */
import { createRequire } from "node:module";

/**
 * Returns null if the bytes are not text. For a file that is only partly UTF-8, returns the first invalid line as
 * `mixedAt`.
 */
export function decodedText(bytes: Buffer): string | { readonly mixedAt: number } | null {
  const text = decoded(bytes);
  return typeof text === "string" && text.includes("\0") ? null : text;
}

function decoded(bytes: Buffer): string | { readonly mixedAt: number } {
  const start = bytes.toString("hex", 0, 2);
  if (start === "fffe" || bytes[1] === 0) return new TextDecoder("utf-16le").decode(bytes);
  if (start === "feff" || bytes[0] === 0) return new TextDecoder("utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    const line = bytes.includes(0) ? null : mixedAt(bytes);
    if (line !== null) return { mixedAt: line };
    // Use `iconv-lite`, because some Node.js releases decode windows-1252 as Latin-1, which has no euro sign.
    const iconv = createRequire(import.meta.url)("iconv-lite") as typeof import("iconv-lite");
    return iconv.decode(bytes, "windows-1252");
  }
}

function mixedAt(bytes: Buffer): number | null {
  const lines = bytes.toString("utf8").split("\n");
  const isBroken = (line: string): boolean => line.includes("\uFFFD");
  return lines.some((line) => !isBroken(line) && /[^\0-\x7f]/.test(line)) ? lines.findIndex(isBroken) + 1 : null;
}
