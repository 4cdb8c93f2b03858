/** The page that clients of an API need to retry correctly, with a mark at each statement that a run verified. */
import type { Contract } from "../../model/target/contract.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { Report } from "../../report/report.ts";
import { type Advice, adviceOn, plain } from "./client-advice.ts";

type Verdicts<Part extends "invariants" | "scenarios"> = readonly Pick<Report[Part][number], "id" | "verdict">[];

/** The parts of a report that say what was verified. */
export interface LastRun extends Pick<Report, "startedAt" | "verdict" | "summary"> {
  readonly invariants: Verdicts<"invariants">;
  readonly scenarios: Verdicts<"scenarios">;
}

export function clientGuide(
  file: Pick<TargetFile, "name" | "limits" | "operations">,
  contract: Contract,
  run: LastRun | null,
): string {
  const statements = adviceOn(file, contract);
  const sections = Object.entries(statements)
    .filter(([, all]) => all.length > 0)
    .map(([title, all]) =>
      [`## ${title}`, "", ...all.map((advice) => `- ${advice.text}${run === null ? "" : markOf(advice, run)}`)].join(
        "\n",
      ),
    );
  const legend =
    run === null
      ? []
      : [
          legendOf(
            run,
            Object.values(statements)
              .flat()
              .some((advice) => markOf(advice, run) === " ✗"),
          ),
        ];
  return `${[`# Retry requests to ${plain(file.name)}`, ...sections, ...legend].join("\n\n")}\n`;
}

/**
 * Returns ✓, ✗, or no mark for a statement. ✓ also needs a passed scenario, because an invariant can hold in a run that
 * never tested it.
 */
function markOf({ invariants = [], scenarios = [], denies, doubts = [] }: Advice, run: LastRun): string {
  const verdicts = invariants.map((id) => run.invariants.find((one) => one.id === id)?.verdict);
  const denied = denies && run.summary?.[denies];
  if (denied && denied.scenarios.length > 0) return denied.state === "inconclusive" ? "" : " ✗";
  // Shows no ✗ for an inconclusive run, because its violation may come from the test environment.
  if (verdicts.includes("fail")) return run.verdict === "inconclusive" ? "" : " ✗";
  if (denied && denied.state !== "held") return "";
  const isDoubted = doubts
    .flatMap((harm) => run.summary?.[harm] ?? [])
    .some((result) => result.scenarios.length + result.questions.length > 0);
  const wasRun = run.scenarios.some(({ id, verdict }) => scenarios.includes(id) && verdict === "pass");
  return wasRun && !isDoubted && verdicts.every((verdict) => verdict === "pass") ? " ✓" : "";
}

function legendOf({ startedAt }: LastRun, hasFailure: boolean): string {
  const failure = hasFailure ? " ✗ A check of this failed in that run." : "";
  return `✓ The test run of ${plain(startedAt.slice(0, 10))} verified this.${failure} The rest is advice, or was not tested.`;
}
