/** The page of excuses and tolerances. The reasons are the doc comments of the constants. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../api/package.ts";
import { EXCUSES } from "../../judge/evidence/excuses/excuses.ts";
import { code, table, text } from "./markdown.ts";

export const TOLERANCES_SOURCE = "harness/model/run/tolerances.ts";

const INTRODUCTION = `# Tolerances

A server error or a timeout fails a run, unless one of these explanations has evidence. \`--verbose\` counts them under \`errors excused\`.
The limits that a service meets follow, with times in milliseconds. \`${TOLERANCES_SOURCE}\` also has the internal margins.`;

const PUBLISHED = /^(Faults|Recovery|Slow machines|Repeats|Leases, retention, and clocks|Retries)\n/;

export function tolerancesPage(): string {
  const [, ...sections] = readFileSync(join(packageRoot, TOLERANCES_SOURCE), "utf8").split(/^\/\/ /m);
  const limits = sections.filter((one) => PUBLISHED.test(one)).map(section);
  const excuses = Object.entries(EXCUSES).map(([id, rule]) => [code(id), withLinks(rule)]);
  return [INTRODUCTION, table(["Explanation", "Evidence and bound"], excuses), ...limits].join("\n\n");
}

/** A rule may link to a page of the manual. */
function withLinks(rule: string): string {
  return text(rule).replace(/\\\[(\w+)\\\]\(/g, "[$1](");
}

function section(source: string): string {
  const [heading] = source.split("\n", 1);
  const rows = [...source.matchAll(/(?:\/\*\*([\s\S]*?)\*\/\n)?export const (\w+) = (.+);/g)].map(
    ([, reason, name = "", value = ""]) => {
      if (reason === undefined) throw new Error(`${name} in ${TOLERANCES_SOURCE} needs a doc comment with its reason`);
      return [code(name), value.replaceAll("_", ","), text(reason.replaceAll(/\s*\n \*?/g, "").trim())];
    },
  );
  return `## ${heading}\n\n${table(["Name", "Value", "Reason"], rows)}`;
}
