/**
 * Collects the words that requests send as data, such as user names. A Redis key or a file name may contain one instead
 * of an id.
 */
import type { Target } from "../../model/target/target.ts";

/** Matches words without digits. Words with a digit need no list, because they always count as data. */
const WORD = /^\D{1,32}$/;

interface Requests extends Pick<Target, "rows"> {
  readonly file: Pick<Target["file"], "operations" | "callers">;
}

export function requestWords({ file, rows }: Requests): readonly string[] {
  const bodies = Object.values(file.operations).map(({ request, outcome }) => [request?.body, outcome]);
  const headers = textsIn(Object.values(file.callers).map((caller) => caller.headers));
  const cells = [...(rows?.columns.values() ?? [])].flatMap(({ texts }) => texts);
  const ofCallers = headers.flatMap((header) => [header, ...header.split(/[\s=;]+/), ...header.split(/[\W_]+/)]);
  const all = [...Object.keys(file.callers), ...ofCallers, ...textsIn(bodies), ...cells];
  return [...new Set(all)].filter((text) => WORD.test(text));
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
