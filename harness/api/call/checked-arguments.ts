/** Validates the first argument of an API call at run time, because JavaScript callers have no type checks. */
import { fileURLToPath } from "node:url";
import { IdemproofError } from "../idemproof-error.ts";

/**
 * Checks that the target is a path, or plain data that can be sent to the child process unchanged. Its schema is
 * checked later.
 */
export function checkedTarget(target: unknown): string | object {
  if (kindOf(target) !== "Object")
    return checkedPath("target", target, "the path of a target file, or a target object");
  checkData(target, "target", []);
  return target as object;
}

export function checkedPath(name: string, path: unknown, expected: string): string {
  if (isText(path)) return path;
  if (kindOf(path) !== "URL" || (path as URL).protocol !== "file:") throw wrongValue(name, path, expected);
  // Keeps the URL fragment, such as `#deliveries`, because it selects a part of the target file.
  return fileURLToPath(String(path)) + (path as URL).hash;
}

export function checkedFolders(folders: unknown): readonly string[] {
  if (!Array.isArray(folders) || folders.length === 0) throw wrongValue("folders", folders, "an array of paths");
  return [...folders].map((folder) => checkedPath("folders", folder, "the path of a folder"));
}

function checkData(value: unknown, place: string, parents: readonly unknown[]): void {
  if (value === null || ["string", "boolean", "undefined"].includes(typeof value) || Number.isFinite(value)) return;
  if (!["Object", "Array"].includes(kindOf(value))) throw wrongValue(place, value, "a value that JSON can hold");
  if (parents.includes(value)) throw wrongValue(place, value, "one that does not contain itself");
  for (const [key, part] of Object.entries(value as object)) checkData(part, `${place}.${key}`, [...parents, value]);
}

export function isText(value: unknown): value is string {
  return typeof value === "string" && value.trim() !== "" && !value.includes("\0");
}

/** The type name of a value. Unlike `instanceof`, this also works for values from a test runner's sandbox. */
export function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

export function wrongValue(name: string, value: unknown, expected: string): IdemproofError {
  return new IdemproofError("usage", `${name}: found ${described(value)}, expected ${expected}`);
}

/** Describes a value for an error message. Never shows the content of a string, which may hold a password. */
function described(value: unknown): string {
  if (value === null || ["number", "boolean", "undefined"].includes(typeof value)) return String(value);
  if (value === "") return "an empty string";
  if (Array.isArray(value))
    return `[${[...new Set(value.map((one) => (Array.isArray(one) ? "an Array" : described(one))))].join(", ")}]`;
  const kind = typeof value === "object" ? kindOf(value) : typeof value;
  return `${/^[AEIO]/.test(kind) ? "an" : "a"} ${kind}`;
}
