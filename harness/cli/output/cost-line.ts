/** The last line of `npm start`: the latency that a key adds in the reference service. It changes no exit code. */
import { ownCommand } from "../../api/own-command.ts";
import { backendsOf } from "../../api/run/backends.ts";
import type { RunChoices } from "../../api/run/run-target.ts";
import type { WholeRun } from "../../api/run/whole-run.ts";
import type { TargetParts } from "../../api/target/target-parts.ts";
import { crashed, outliveCrash } from "../../core/bug.ts";
import { escaped } from "../../core/escaped.ts";
import { messageOf } from "../../core/fail.ts";
import type { Source } from "../../model/run/replay-settings.ts";
import type { Target } from "../../model/target/target.ts";
import type { Backends } from "../../service/backend.ts";

/** These options turn the line off, because the run is then partial, has a time limit, or prints JSON. */
const NOT_WITH = ["quick", "only", "except", "route", "shard", "since", "against", "budgetMs", "json"] as const;

type Choices = Partial<RunChoices> & { readonly json?: boolean };

/** Call it after the environments of the run have stopped, because their work would distort the figure. */
export async function showCost(
  [part]: TargetParts,
  run: WholeRun,
  choices: Choices,
  signal: AbortSignal,
): Promise<void> {
  if (endsWithCost(part.source, run, choices))
    process.stdout.write(await costLine(part.target, backendsOf(choices), signal));
}

export function endsWithCost(
  source: Source | null,
  run: Pick<WholeRun, "result" | "error">,
  choices: Choices,
): boolean {
  const isReference = source?.kind === "file" && source.path === "reference";
  return isReference && run.result === "pass" && run.error === undefined && !NOT_WITH.some((option) => choices[option]);
}

/** Never throws: the line names the reason if there is no figure. */
export async function costLine(target: Target, backends: Partial<Backends>, interrupted: AbortSignal): Promise<string> {
  using _ = outliveCrash();
  const text = await import("../../load/bench/quick-bench.ts")
    .then(({ quickBench }) => quickBench(target, backends, AbortSignal.any([interrupted, crashed])))
    .catch((error: unknown) => {
      const [reason] = interrupted.aborted ? ["interrupted"] : messageOf(error).split("\n");
      return `The cost of a key was not measured (${reason}).`;
    });
  return `${escaped(text)} Full benchmark: ${ownCommand("bench")} reference\n`;
}
