/** Updates the text of a snapshot. It edits only the lines that change, and never a user's answer. */
import { isMap, isNode, parseDocument, stringify } from "yaml";
import { listItem } from "../model/run/writes.ts";
import { listInSnapshot, lostSafety, plainRoute, repeatInWords, type SavedRepeat } from "../model/target/journeys.ts";
import { ACCEPTED, parseSnapshot } from "./route-snapshot.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";

const HEAD = `# What each route does when its request comes again. Commit this file.
# A run fails if a route that is safe here runs again. \`idemproof accept\` saves your answers and intended changes.
# You can also replace a value: once (it must not run again), once per :id, allowed (it may run again), or untested.
`;
const ABOUT_LOGS = `# Tables that look like logs. A run is less strict about an extra or a missing row in them.
# Remove each name whose rows matter to you, such as a ledger. Keep the line, even if it is empty.
`;

export const NEEDS_ANSWER = "needs your answer: once or allowed";
const OWN_REMARK = new RegExp(`^ # ${NEEDS_ANSWER}(?=\\n|$)`);

export interface SeenRoute {
  readonly route: string;
  /** One effect for each way in which the journey uses the route. Empty if its line must stay as it is. */
  readonly effects: readonly SavedRepeat[];
  /** A YAML comment to append if the route is added to the snapshot file. */
  readonly remark?: string | undefined;
  /** Whether to write `accepted` instead of `runs again`. */
  readonly isAccepted?: boolean;
}

/**
 * If `isComplete` is set, `seen` lists all routes of the journey, and the lines of other routes are removed. `logs` is
 * written only if the file has no such line, because the user may have removed a name.
 */
export function updatedSnapshot(
  old: string | undefined,
  seen: readonly SeenRoute[],
  isComplete: boolean,
  logs?: readonly string[],
): string {
  let text = inBlockStyle(withoutHiddenMarks(old ?? HEAD).replaceAll("\r\n", "\n"));
  const before = text;
  const { answers, saved, accepted = {}, logs: savedLogs } = parseSnapshot(text);
  const { contents } = parseDocument(text);
  const pairs = isMap(contents) ? contents.items : [];
  const lineStart = (offset: number): number => before.slice(0, offset).lastIndexOf("\n") + 1;
  const first = pairs[0]?.key.range[0] ?? 0;
  const indent = " ".repeat(first - lineStart(first));
  for (const { key, value } of pairs.toReversed()) {
    const name = plainRoute(String(key));
    const was = saved[name];
    const { effects: now, isAccepted } = seen.find(({ route }) => plainRoute(route) === name) ?? {};
    if (!was || !isNode(value) || String(key) in answers) continue;
    const end = text.slice(0, value.range[1]).trimEnd().length;
    if (now === undefined && isComplete)
      text = text.slice(0, lineStart(key.range[0])) + text.slice(end).replace(/^[ \t]*\n?/, "");
    else if (now && isAccepted && !lostSafety(was, now))
      text = `${text.slice(0, key.range[1])}: ${wordsOf(was.includes("runs-again") ? was : now, true)}${commentsIn(text.slice(key.range[1], end))}${text.slice(end).replace(OWN_REMARK, "")}`;
    else if (now?.length && `${now.toSorted()}` !== `${was.toSorted()}` && !lostSafety(was, now))
      text = `${text.slice(0, key.range[1])}: ${wordsOf(now, accepted[name])}${text.slice(end)}`;
  }
  const known = new Set([...Object.keys(saved), ...Object.keys(answers).map(plainRoute)]);
  const added = seen
    .filter(({ route, effects }) => effects.length > 0 && !known.has(plainRoute(route)))
    .map(
      ({ route, effects, remark, isAccepted }) =>
        `${indent}${stringify(route, { lineWidth: 0 }).trim()}: ${wordsOf(effects, isAccepted)}${remark ? ` # ${remark}` : ""}\n`,
    );
  if (logs !== undefined && savedLogs === undefined) {
    const lines = `${ABOUT_LOGS}logs: [${logs.map(listItem).join(", ")}]\n`;
    added.push(`\n${lines.replace(/^(?=.)/gm, indent)}`);
  }
  if (added.length > 0) text = text.replace(/^\.\.\.\s*$/m, "").replace(/(?<=[^\n])$/, "\n") + added.join("");
  return old !== undefined && text === before ? old : text.replaceAll("\n", old?.match(/\r\n?|\n/)?.[0] ?? "\n");
}

function inBlockStyle(text: string): string {
  const document = parseDocument(text);
  const { contents } = document;
  if (!isMap(contents) || !contents.flow) return text;
  if (contents.items.length === 0) return text.slice(0, contents.range[0]) + text.slice(contents.range[1]);
  contents.flow = false;
  return document.toString({ lineWidth: 0 });
}

/** Returns the YAML comments inside a multi-line value, joined into one line. */
function commentsIn(value: string): string {
  return (value.match(/#.*/g) ?? []).map((comment) => ` ${comment}`).join("");
}

function wordsOf(effects: readonly SavedRepeat[], isAccepted = false): string {
  return listInSnapshot(effects.map((one) => (isAccepted && one === "runs-again" ? ACCEPTED : repeatInWords(one))));
}
