/** Builds the page of tolerated errors and their bounds. It takes each reason from the doc comment of a constant. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../api/package.ts";
import { EXCUSES } from "../../model/run/excuse.ts";
import { code, table, text } from "./markdown.ts";

export const TOLERANCES_SOURCE = "harness/model/run/tolerances.ts";

const INTRODUCTION = `# Tolerances

A server error or a timeout fails a run, unless one of these explanations has evidence. \`--verbose\` counts them under \`errors excused\`.
Their bounds follow, with times in milliseconds. \`${TOLERANCES_SOURCE}\` has all other margins.`;

interface Margin {
  readonly name: string;
  readonly value: string;
  readonly reason: string;
}

export function tolerancesPage(): string {
  const [, ...sections] = readFileSync(join(packageRoot, TOLERANCES_SOURCE), "utf8").split(/^\/\/ /m);
  const margins = sections.flatMap(marginsIn);
  const namedIn = (texts: readonly string[]) => margins.filter(({ name }) => texts.join().includes(code(name)));
  const rules = Object.values(EXCUSES);
  const bounds = namedIn([...rules, ...namedIn(rules).map(({ reason }) => reason)]);
  const rows = bounds.map(({ name, value, reason }) => [code(name), value, text(reason)]);
  const excuses = Object.entries(EXCUSES).map(([id, rule]) => [code(id), withLinks(rule)]);
  return [
    INTRODUCTION,
    table(["explanation", "evidence and bound"], excuses),
    table(["bound", "value", "reason"], rows),
  ].join("\n\n");
}

/** Escapes a rule's text, but keeps its links to pages of the manual. */
function withLinks(rule: string): string {
  return text(rule).replace(/\\\[(\w+)\\\]\(/g, "[$1](");
}

function marginsIn(source: string): readonly Margin[] {
  return [...source.matchAll(/(?:\/\*\*([\s\S]*?)\*\/\n)?export const (\w+) = (.+);/g)].map(
    ([, reason, name = "", value = ""]) => {
      if (reason === undefined) throw new Error(`${name} in ${TOLERANCES_SOURCE} needs a doc comment with its reason`);
      return { name, value: value.replaceAll("_", ","), reason: reason.replaceAll(/\s*\n \*?/g, "").trim() };
    },
  );
}
