import { rmSync } from "node:fs";
import { atEnd } from "../core/at-end.ts";

/** Removes a file or a folder when the result is disposed of, or else at the exit of the process. */
export function removedAtEnd(path: string): Disposable {
  return atEnd(() => rmSync(path, { recursive: true, force: true }));
}
