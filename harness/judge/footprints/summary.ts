/** Says for the report which tables a run judged, and where its evidence was too weak for a verdict. */
import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import type { WatchedTables } from "../../model/run/footprint.ts";
import { isListed, type TableRules } from "../../model/run/writes.ts";
import { amountInWords, type Deviation, lineFor } from "./deviations.ts";
import { amountOf, writeOf } from "./measures.ts";
import type { Footprint } from "./roles.ts";

const JUDGED = ["effect", "unclear", "query"];

export function summaryOf(
  footprints: ReadonlyMap<string, Footprint>,
  deviations: readonly Deviation[],
  rules: TableRules,
): WatchedTables {
  const all = [...footprints].flatMap(([operation, { parts }]) => parts.map((part) => ({ operation, part })));
  const judged = all.filter(({ part }) => JUDGED.includes(part.role)).map(({ part }) => part);
  const unjudged = rules.count.filter((name) => !judged.some((part) => isListed([name], part)));
  const failed = new Set(deviations.filter(({ isProved }) => isProved).map(({ part }) => part.name));
  const warnings = deviations.filter(({ part }) => !failed.has(part.name));
  return {
    // A run that can only warn has watched nothing that could fail it.
    tables: judged.some(({ role }) => role !== "unclear") ? [...new Set(judged.map(({ table }) => table))].sort() : [],
    omitted: unjudged.map(
      (name) => `tables.count: ${name} was not checked, because fault-free operations do not all write the same to it`,
    ),
    footprints: all.map(({ operation, part }) => ({
      operation,
      name: part.name,
      role: part.role,
      seen: `${amountInWords(part, part.unit)} for each ${part.isPerAttempt ? "attempt" : "operation"}`,
    })),
    warnings: [...grouped(warnings, ({ part }) => part.name)].map(([name, same]) => ({
      name,
      harms: [...new Set(same.map(({ kind }) => (kind === "refused" ? "wrong-answer" : kind)))],
      message: messageOf(same),
      choices: [
        { when: "if it is an effect", line: lineFor("count", rules, name) },
        { when: "if it is a log", line: lineFor("ignore", rules, name) },
      ],
    })),
  };
}

function messageOf(deviations: readonly [Deviation, ...Deviation[]]): string {
  const { part, use, kind } = deviations.find((one) => one.kind === "twice") ?? deviations[0];
  const operations = counted(deviations.filter((one) => one.kind === kind).length, "operation");
  const what = {
    twice: "was written again in",
    lost: "lacks the write of",
    refused: "was written despite the refusal of",
  };
  const found = amountInWords(part, amountOf(part, writeOf(part, use.writes)));
  const example = `${found} after ${counted(use.attempts.length, "attempt")} in ${use.scenario}`;
  return `${part.name} ${what[kind]} ${operations}: ${example}, and ${amountInWords(part, part.unit)} after one success`;
}
