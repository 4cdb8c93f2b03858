/** Writes a value as YAML on one line. */
import { isMap } from "./json.ts";

export function flowOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowOf).join(", ")}]`;
  if (!isMap(value)) return JSON.stringify(value);
  const members = Object.entries(value).filter(([, one]) => one !== undefined);
  const texts = members.map(
    ([name, one]) => `${/^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name)}: ${flowOf(one)}`,
  );
  return texts.length === 0 ? "{}" : `{ ${texts.join(", ")} }`;
}
