/** What `npm run test:shapes` prints: a line for each service, and the totals. */
import { counted } from "../../core/counted.ts";
import { adviceOf, causeCountOf, requestLogQuestions, resultOf, type Truth, truthOf } from "./score.ts";
import type { Trial } from "./trial.ts";

const COLUMNS: Record<Truth, readonly string[]> = {
  broken: ["found", "missed", "inconclusive"],
  correct: ["passed", "accused", "inconclusive"],
  unprovoked: ["passed", "failed", "inconclusive"],
};

export function lineOf(trial: Trial): string {
  const { tally, answers, answered, seconds } = trial;
  const lists = Object.entries<readonly string[]>({ ...answers }).filter(([, names]) => names.length > 0);
  const settled = lists.map(([list, names]) => `${list}: [${names.join(", ")}]`).join(" ");
  const advice = adviceOf(trial);
  const counts = { operations: tally.operations, ...tally.harms, ...(tally.inDoubt > 0 && { inDoubt: tally.inDoubt }) };
  return [
    `${truthOf(trial)}, ${resultOf(trial, "first")}`,
    settled && `, with ${settled} ${resultOf(trial, "answered")}`,
    advice && `, advice ${advice}${answered.repair ? ` (${answered.repair})` : ""}`,
    (causeCountOf(trial) ?? 1) > 1 ? `, causes: ${answered.causes?.map((one) => one ?? "no advice").join(", ")}` : "",
    `; ${Object.entries(counts).map((pair) => pair.join("="))}; ${Math.round(seconds)} s`,
  ].join("");
}

export function totalsOf(trials: readonly Trial[]): readonly string[] {
  const advice = trials.flatMap((trial) => adviceOf(trial) ?? []);
  const adviceCounts = ["right", "wrong", "absent"].map((word) => `${countOf(advice, word)} ${word}`);
  const causeCounts = trials.flatMap((trial) => causeCountOf(trial) ?? []);
  const questions = trials.flatMap(({ answers }) => Object.values(answers).flat());
  return [
    "before the answers",
    ...scoreOf(trials, "first"),
    `after the answers to ${counted(questions.length, "question")}`,
    ...scoreOf(trials, "answered"),
    `questions about a request log: ${trials.flatMap(requestLogQuestions).length}`,
    `advice: ${adviceCounts.join(", ")}`,
    `one defect is one cause: ${causeCounts.filter((count) => count === 1).length} of ${causeCounts.length}`,
  ];
}

function scoreOf(trials: readonly Trial[], stage: "first" | "answered"): readonly string[] {
  return Object.entries(COLUMNS).flatMap(([truth, columns]) => {
    const results = trials.filter((trial) => truthOf(trial) === truth).map((trial) => resultOf(trial, stage));
    const words = results.includes("error") ? [...columns, "error"] : columns;
    const counts = words.map((word) => `${countOf(results, word)} ${word}`);
    return results.length === 0 ? [] : [`  ${results.length} ${truth}: ${counts.join(", ")}`];
  });
}

function countOf(words: readonly string[], word: string): number {
  return words.filter((one) => one === word).length;
}
