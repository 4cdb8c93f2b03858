/** Reads and updates the part `states` of a snapshot, which has one line for each state of an object. */

import { isNode, isMap as isYamlMap, parseDocument } from "yaml";
import { isMap } from "../core/json.ts";
import { suggestion } from "../core/nearest-name.ts";
import type { ObjectStates } from "../model/run/object-states.ts";
import { stateName } from "../model/run/object-states.ts";
import { stateToSave } from "../model/run/observed-snapshot.ts";
import type { SavedState } from "../model/target/saved-state.ts";
import { STEP_OUTCOMES } from "../model/target/saved-state.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";
import type { YamlSource } from "./text/yaml-source.ts";

export const STATES_KEY = /^\s*states\s*$/i;

const EXAMPLE = "such as `after pay: { books: [refund], refused: [pay] }`";
const ABOUT = `# What each request did after other requests. You need not review this: a run reports a change that may do harm.
# books: it moves an amount or calls a provider. runs: it changes other data. ignored: it succeeds and changes nothing.
`;

type SavedStates = Record<string, readonly SavedState[]>;

/** `key` is the file's spelling of `states`. Each problem begins with its line number. */
export function readStates(
  source: YamlSource,
  key: string,
  value: unknown,
): { states: SavedStates; problems: string[] } {
  const problems: string[] = [];
  const lineOf = (...path: string[]): number => source.positionOf([key, ...path], true).line;
  const entriesOf = (map: unknown, expected: string, ...path: string[]) => {
    if (map != null && !isMap(map))
      problems.push(`${lineOf(...path)}: found ${JSON.stringify(map)}, expected ${expected}`);
    return isMap(map) ? Object.entries(map) : [];
  };
  const stateOf = (object: string, name: string, outcomes: unknown): SavedState => {
    const line = lineOf(object, name);
    const [isState, after] = /^(?:at\s+first|after\s+(.+))$/i.exec(name.trim()) ?? [];
    if (!isState)
      problems.push(
        `${line}: found ${JSON.stringify(name)}, expected \`at first\`, or \`after\` and its steps, ${EXAMPLE}`,
      );
    const steps = entriesOf(outcomes, `the steps by their outcomes, ${EXAMPLE}`, object, name).flatMap(
      ([word, names]) => {
        const outcome = STEP_OUTCOMES.find((one) => one === word.trim().toLowerCase());
        if (outcome) return namesIn(names).map((one) => [one, outcome] as const);
        problems.push(
          `${line}: found ${JSON.stringify(word)}, expected one of: ${STEP_OUTCOMES.join(", ")}${suggestion(word, STEP_OUTCOMES)}`,
        );
        return [];
      },
    );
    const byName = Object.fromEntries(steps);
    for (const [step, outcome] of steps.filter(([step, outcome]) => byName[step] !== outcome))
      problems.push(
        `${line}: found ${JSON.stringify(step)} under both \`${outcome}\` and \`${byName[step]}\`, expected one outcome. Delete the wrong one`,
      );
    return { after: namesIn(after), steps: byName, line };
  };
  const objects = entriesOf(value, "a map of objects, such as `orders:`").map(([object, lines]) => [
    object,
    entriesOf(lines, `a line for each state, ${EXAMPLE}`, object).map(([name, outcomes]) =>
      stateOf(object, name, outcomes),
    ),
  ]);
  return { states: Object.fromEntries(objects), problems };
}

/**
 * Writes the lines of the `seen` objects. Old lines that cause a failure or a question are kept, so an update accepts
 * no regression. If `isComplete` is set, the other objects are removed. Comments stay with their lines.
 */
export function withStates(
  text: string,
  saved: Readonly<SavedStates>,
  seen: readonly ObjectStates[],
  isComplete: boolean,
): string {
  const isLost = seen.some(({ hasLostGuard }) => hasLostGuard);
  const wanted = new Map<string, readonly SavedState[]>(isComplete && !isLost ? [] : Object.entries(saved));
  for (const { object, states, hasLostGuard } of seen) if (!hasLostGuard) wanted.set(object, states.map(stateToSave));
  return withSavedStates(text, saved, wanted);
}

export function withSavedStates(
  text: string,
  saved: Readonly<SavedStates>,
  wanted: ReadonlyMap<string, readonly SavedState[]>,
): string {
  if (blockOf([...wanted]) === blockOf(Object.entries(saved))) return text;
  const plain = withoutHiddenMarks(text).replace(/\r\n?/g, "\n");
  const { contents } = parseDocument(plain);
  const pairs = isYamlMap(contents) ? contents.items : [];
  const pair = pairs.find(({ key }) => STATES_KEY.test(String(key)));
  const lineStart = (offset: number): number => plain.slice(0, offset).lastIndexOf("\n") + 1;
  const first = pairs[0]?.key.range[0] ?? 0;
  const indented = (lines: string): string => lines.replace(/^(?=.)/gm, " ".repeat(first - lineStart(first)));
  const from = pair ? lineStart(pair.key.range[0]) : plain.length;
  const last = pair && plain.slice(0, (isNode(pair.value) ? pair.value : pair.key).range[1]).trimEnd().length;
  const to = last === undefined ? from : `${plain}\n`.indexOf("\n", last) + 1;
  const block = withComments(blockOf([...wanted]), plain.slice(from, to));
  const head = pair ? plain.slice(0, from) : `${plain.replace(/^\.\.\.\s*$/m, "").trimEnd()}\n\n${indented(ABOUT)}`;
  return (head + indented(block) + plain.slice(to)).replaceAll("\n", text.match(/\r\n?|\n/)?.[0] ?? "\n");
}

function namesIn(value: unknown): readonly string[] {
  const names = [value ?? []].flat().flatMap((one) => String(one).split(","));
  return names.map((one) => one.trim().replace(/\s+/g, " ")).filter(Boolean);
}

function blockOf(objects: readonly (readonly [string, readonly SavedState[]])[]): string {
  const quoted = (name: string): string =>
    /^[a-z][\w ./()-]*$/i.test(name) && !/^(true|false|null)$/i.test(name) ? name : JSON.stringify(name);
  const keyOf = (name: string): string =>
    /^[a-z][\w ./(),:-]*[\w)/]$/i.test(name) && !/: |^(true|false|null)$/i.test(name) ? name : JSON.stringify(name);
  const textOf = ({ after, steps }: SavedState): string => {
    const lists = STEP_OUTCOMES.flatMap((outcome) => {
      const names = Object.keys(steps).filter((name) => steps[name] === outcome);
      return names.length > 0 ? `${outcome}: [${names.sort().map(quoted).join(", ")}]` : [];
    });
    return `    ${keyOf(stateName(after))}: { ${lists.join(", ")} }\n`;
  };
  const sorted = objects.toSorted(([one], [other]) => one.localeCompare(other));
  return `states:\n${sorted.map(([object, lines]) => `  ${keyOf(object)}:\n${lines.map(textOf).join("")}`).join("")}`;
}

/** Copies the comments above and beside each key of the old block to the same key of the new one. */
function withComments(block: string, old: string): string {
  const keyed = (text: string) => {
    let object = "";
    return [...text.matchAll(/^((?:[ \t]*(?:#.*)?\n)*)([ \t]*([^#\s].*?):(?: +\{.*\})?)( +#.*)?$/gm)].map(
      ([, above = "", line = "", key = "", beside = ""]) => {
        if (!/^"?(at first|after )/.test(key)) object = key;
        return { id: `${object} ${key}`, above, line, beside };
      },
    );
  };
  const comments = new Map(keyed(old).map((one) => [one.id, one]));
  return keyed(block)
    .map(({ id, line }) => `${comments.get(id)?.above ?? ""}${line}${comments.get(id)?.beside ?? ""}\n`)
    .join("");
}
