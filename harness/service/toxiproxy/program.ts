/**
 * Looks for a program before it is started. A missing program then leaves no log, and its error is one plain sentence.
 */
import { access, constants } from "node:fs/promises";
import { delimiter, isAbsolute, join } from "node:path";
import type { StartContext } from "./launch.ts";

/** `file` is an absolute path, or a name to look for on PATH. Throws when there is no such program. */
export async function checkProgram(file: string, env: StartContext["env"]): Promise<void> {
  const folders = (env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  const places = isAbsolute(file) ? [file] : folders.map((folder) => join(folder, file));
  for (const place of places) if (await isExecutable(place)) return;
  throw new Error("not found");
}

async function isExecutable(place: string): Promise<boolean> {
  try {
    await access(place, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
