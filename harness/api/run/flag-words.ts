import { shellWord } from "../../core/shell-word.ts";

/** Writes an option as it is typed in a shell: a switch alone, and any other flag before each of its values. */
export function flagWords(
  flag: string,
  value: boolean | number | string | readonly string[] = false,
): readonly string[] {
  if (typeof value === "boolean") return value ? [flag] : [];
  return [value].flat().flatMap((one) => [flag, shellWord(String(one))]);
}
