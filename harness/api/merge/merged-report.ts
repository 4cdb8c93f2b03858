/** Adds details from each shard's own report to the merged report. */
import { join } from "node:path";
import { grouped } from "../../core/grouped.ts";
import { shellWord } from "../../core/shell-word.ts";
import { combine } from "../../model/run/invariant.ts";
import { shardNote } from "../../report/parts/shard-report.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import { ownCommand } from "../own-command.ts";
import { shownPath } from "../reports/shown-path.ts";
import { headerArguments } from "../target/target-source.ts";
import { type CountedScenario, idOf } from "./counted-starts.ts";
import type { JudgedStart } from "./judged-start.ts";

type ReportedScenario = Report["scenarios"][number];

/**
 * Adds the repeat and replay commands to each violation. `again` must read the merged report, because violations get
 * new ids there.
 */
export function withViolationsOfShards(
  report: Report,
  scenarios: readonly CountedScenario[],
  directory: string,
): Report {
  const recipe = report.recipe && { ...report.recipe, command: replayCommand(report.recipe, directory) };
  const completed = (violation: ReportedViolation): ReportedViolation => {
    const own = scenarios.find((one) => idOf(one) === violation.scenario)?.start.saved;
    const saved = own?.invariants.flatMap(({ violations }) => violations) ?? [];
    const inScenario = saved.filter(({ scenario }) => scenario === violation.scenario.split("@")[0]);
    // Takes the repeat counts from the shard's report, because `explore` repeats a failed interleaving after its
    // history has ended.
    const again = inScenario.find(({ order }) => order?.again && isSameOrder(order, violation.order))?.order?.again;
    return {
      ...violation,
      ...(again && violation.order && { order: { ...violation.order, again } }),
      // A target given as an object is repeated with an API call instead of a command.
      repeat: recipe === null ? (inScenario[0]?.repeat ?? violation.repeat) : violation.repeat,
      replay: recipe === null ? "" : `${recipe.command} ${violation.id}`,
    };
  };
  const invariants = report.invariants.map((one) => ({ ...one, violations: one.violations.map(completed) }));
  return { ...report, recipe, command: report.command.replace(/ --shard \d+\/\d+$/, ""), invariants };
}

function replayCommand({ source, command }: NonNullable<Report["recipe"]>, directory: string): string {
  const report = shownPath(join(directory, "report.json"));
  const words = [...(source.kind === "direct" ? headerArguments(source) : []), report];
  const laterFlags = /report\.json'?( --.*)$/.exec(command)?.[1] ?? "";
  return [ownCommand("again"), ...words.map(shellWord)].join(" ") + laterFlags;
}

function isSameOrder(one: NonNullable<ReportedViolation["order"]>, other: ReportedViolation["order"]): boolean {
  return one.endpoint === other?.endpoint && one.start === other.start && one.number === other.number;
}

/** Merges the report's scenario entries by id, because several shards or reruns may have run the same scenario. */
export function withScenarios(report: Report, unrun: readonly ReportedScenario[]): Report {
  const scenarios = [...grouped([...report.scenarios, ...unrun], ({ id }) => id).values()].map(
    (same): ReportedScenario => ({
      ...same[0],
      verdict: combine(same.map(({ verdict }) => verdict)),
      reasons: [...new Set(same.flatMap(({ reasons }) => reasons))],
      attempts: same.reduce((sum, { attempts }) => sum + attempts, 0),
      failed: [...new Set(same.flatMap(({ failed }) => failed))],
    }),
  );
  const causes = report.causes?.map((one) => ({ ...one, scenarios: [...new Set(one.scenarios)] }));
  return { ...report, scenarios, ...(causes && { causes }) };
}

/**
 * Collects the notes that only the shards' reports have, such as those about the budget of `explore`. Adds a note if
 * their run sizes differ.
 */
export function notesOf(starts: readonly JudgedStart[]): readonly string[] {
  const saved = starts.flatMap(({ saved, shard }) => saved?.notes.filter((note) => note !== shardNote(shard)) ?? []);
  const sizes = grouped(
    starts.flatMap(({ judgement, shard }) => {
      const size = judgement?.history.run?.recipe?.size;
      return size === undefined ? [] : { text: `bursts of ${size.concurrency} and ${size.rounds} rounds`, shard };
    }),
    ({ text }) => text,
  );
  const each = [...sizes].map(([text, same]) => `${text} in shard ${same.map(({ shard }) => shard.index).join(", ")}`);
  const advice = "To make them equal, run every shard with the same --concurrency and --rounds";
  const differing = `the service was slower on some machines, so the sizes differ: ${each.join("; ")}. ${advice}`;
  return [...(sizes.size > 1 ? [differing] : []), ...saved];
}
