/** Reads the zip archive in which Playwright saves a HAR file with its bodies. Nothing is unpacked to the disk. */
import { unzipSync } from "fflate";
import { Failure } from "../../../core/fail.ts";
import type { Attached } from "./har.ts";

export interface HarArchive {
  /** The text of the HAR file. */
  readonly text: string;
  readonly attached: Attached;
}

export function isArchive(bytes: Buffer): boolean {
  return bytes.toString("latin1", 0, 4) === "PK\x03\x04";
}

/** `bytesMax` limits the total unpacked size of all files. */
export function harArchive(path: string, bytes: Buffer, bytesMax: number): HarArchive {
  const files = unpacked(path, bytes, bytesMax);
  // Ignores hidden files, because macOS adds one with the same name.
  const names = [...files.keys()].filter((name) => /(^|\/)[^./][^/]*\.har$/i.test(name));
  const [name] = names;
  if (name === undefined || names.length > 1)
    throw new Failure(
      "usage",
      `${path}: found ${names.length} HAR files in the archive, expected one: unpack it first`,
    );
  const textOf = (one: string): string | null => (files.has(one) ? new TextDecoder().decode(files.get(one)) : null);
  return { text: textOf(name) ?? "", attached: (one) => textOf(name.replace(/[^/]*$/, "") + one) };
}

function unpacked(path: string, bytes: Buffer, bytesMax: number): ReadonlyMap<string, Uint8Array> {
  let total = 0;
  const fits = ({ originalSize }: { originalSize: number }): boolean => {
    total += originalSize;
    return total <= bytesMax;
  };
  try {
    const files = unzipSync(bytes, { filter: fits });
    if (total <= bytesMax) return new Map(Object.entries(files));
  } catch (cause) {
    const expected = "expected one with a HAR file: export it again";
    throw new Failure("usage", `${path}: found a zip archive that is broken or cut off, ${expected}`, { cause });
  }
  throw new Failure(
    "usage",
    `${path}: found ${total} bytes in the archive, expected at most ${bytesMax}: export only the requests to your service`,
  );
}
