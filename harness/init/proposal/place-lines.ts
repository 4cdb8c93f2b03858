/**
 * Writes the top of the target file: how the service starts, and its dependencies. Each variable gets a separate line,
 * with its reason as a comment.
 */
import { stringify } from "yaml";
import { isMap } from "../../core/json.ts";
import type { Written } from "../../http/samples/sample.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Given } from "./proposal.ts";
import { below, comment, entries } from "./yaml-lines.ts";

/** The keys of `start` are written in this order, which is the order in which the steps run. */
const ORDER = [
  "directory",
  "compose",
  "sandbox",
  "install",
  "built",
  "migrate",
  "prepare",
  "files",
  "command",
  "beside",
  "env",
  "seed",
];
const BLOCKS = /^(start(\/(env|beside|files))?|dependencies)$/;

export function placeLines({ place, reasons = {}, workers = [], own }: Given): readonly string[] {
  const linesOf = (map: Written, path: string): readonly string[] =>
    Object.entries(map).flatMap(([name, value]) => {
      const at = `${path}${name}`;
      if (value === undefined) return [];
      if (BLOCKS.test(at) && isMap(value))
        return Object.keys(value).length === 0 ? [] : below(name, linesOf(value, `${at}/`));
      const isText = typeof value === "string" && !value.startsWith("$");
      const [first, ...rest] = isText
        ? stringify({ [name]: value }, { lineWidth: 0 })
            .trimEnd()
            .split("\n")
        : entries({ [name]: value });
      // Puts the comment about a mock's key on its own line. A reader would miss it at the end of a long line.
      if (path === "dependencies/" && isMap(value) && "key" in value && reasons[at] !== undefined)
        return below(name, keyedMockLines(value, reasons[at]));
      return [`${first}${reasons[at] === undefined ? "" : ` ${comment(reasons[at])}`}`, ...rest];
    });
  const start = mapIn(place, ["start"]);
  const ordered = { ...Object.fromEntries(ORDER.map((name) => [name, undefined])), ...start };
  return [
    ...linesOf({ ...place, ...("start" in place && { start: ordered }) }, ""),
    ...(workers.length === 0 || own?.["work"] !== undefined ? [] : workLines(workers)),
  ];
}

function keyedMockLines({ key, keyConfirmed, ...rest }: Written, reason: string): readonly string[] {
  return [...entries(rest), comment(reason), ...entries({ key, ...(keyConfirmed !== undefined && { keyConfirmed }) })];
}

function workLines(workers: readonly string[]): readonly string[] {
  return [
    "# work:",
    `#   several: [${workers.join(", ")}] # if several may run at once: a run then starts two`,
    "#   comesBackMs: 90000 # how long the job of a killed worker takes to come back (BullMQ: 90 s; most queues: far longer)",
  ];
}
