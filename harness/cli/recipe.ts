/** Makes the recipe of a run from its target and its options. */
import { join, relative } from "node:path";
import { headerArguments } from "../api/target-source.ts";
import { digestOf, type Recipe, type Source } from "../model/run/recipe.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import type { RunSize } from "../play/plan-context.ts";
import { shellWord } from "./options.ts";
import { ownCommand } from "./own-command.ts";

export function recipeOf(
  target: DescribedTarget,
  source: Source,
  { size, timeoutMs, directory }: { readonly size: RunSize; readonly timeoutMs: number; readonly directory: string },
): Recipe {
  const report = relative(process.cwd(), join(directory, "report.json"));
  const words = [...(source.kind === "direct" ? headerArguments(source) : []), report];
  const { seed, rounds, samples, concurrency, takesTurns } = size;
  return {
    source,
    digest: digestOf(target),
    digestCovers: "written",
    size: { seed, rounds, samples, concurrency, ...(takesTurns === undefined ? {} : { takesTurns }) },
    timeoutMs,
    command: [ownCommand("replay"), ...words.map(shellWord)].join(" "),
  };
}
