/** Parsers for options that may be given more than once. */

/** For options that are repeatable, or take several values separated by commas. */
export function several(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), ...value.split(",").filter((part) => part !== "")];
}

/** Like `several`, for values that may contain commas. */
export function collect(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), value];
}
