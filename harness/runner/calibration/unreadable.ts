/** The message for a ground truth that cannot be read, with the line of its query. */
import type { Target } from "../../model/target/target.ts";

/** `failure` starts with the key of the query, if one of them failed. */
export function unreadableText({ file, places = {} }: Target, failure: string): string {
  const [, place] = Object.entries(places).find(([key]) => failure.startsWith(`${key}:`)) ?? [];
  return place === undefined
    ? `${file.name}: the effects could not be read: ${failure}`
    : `${place}: a query of the target file failed: ${failure}`;
}
