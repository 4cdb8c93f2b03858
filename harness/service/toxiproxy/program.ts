/**
 * Looks for a program before it is started. A missing program then leaves no log, and its error is one plain sentence.
 */
import { constants } from "node:fs/promises";
import { delimiter, isAbsolute, join } from "node:path";
import { mayAccess } from "../machine/files.ts";
import type { StartContext } from "./launch.ts";

/** `file` is an absolute path, or a name to look for on PATH. Throws when there is no such program. */
export function checkProgram(file: string, env: StartContext["env"]): void {
  const folders = (env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  const places = isAbsolute(file) ? [file] : folders.map((folder) => join(folder, file));
  if (!places.some((place) => mayAccess(place, constants.X_OK))) throw new Error("not found");
}
