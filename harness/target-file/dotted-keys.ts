/** Reports print a key with its path, as in `tables.count: [fees]`. Such a line may be pasted into a target file as it is. */
import { isMap } from "./file-value.ts";

export const DOTTED_ROOTS = ["tables", "contract", "related"];
const DOTTED = new RegExp(String.raw`^(${DOTTED_ROOTS.join("|")})(\.\w[\w-]*)+$`);

/** The line wins over the same key in the nested form. Only keys at the top are read in this way. */
export function withDottedKeys(input: unknown): unknown {
  if (!isMap(input)) return input;
  const dotted = Object.entries(input).filter(([name]) => DOTTED.test(name));
  const others = Object.fromEntries(Object.entries(input).filter(([name]) => dotted.every(([one]) => one !== name)));
  return dotted.reduce<unknown>((file, [name, value]) => withValue(file, name.split("."), value), others);
}

function withValue(map: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const known = isMap(map) ? map : longRead(map);
  return { ...known, [name]: withValue(known[name], rest, value) };
}

/** The `read` of a group may be a text, such as `GET /plan`. */
function longRead(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "string" && value.startsWith("GET /") ? { path: value.slice("GET ".length) } : {};
}
