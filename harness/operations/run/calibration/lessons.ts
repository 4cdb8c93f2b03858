/** Copies the results of the calibration from one environment to the probes and proxies of all environments. */
import { ROW_SOURCES, type RowRules } from "../sending/setup-rows.ts";
import { allRowsOf, type Stage } from "../stage.ts";
import type { CallLesson } from "./learn-calls.ts";
import type { StatementLesson } from "./learn-statements.ts";

export function teachSetups(stages: readonly Stage[], rules: RowRules): void {
  const leavesRows = (endpoint: string): boolean => ROW_SOURCES.some((one) => rules.get(endpoint)?.[one].before.length);
  for (const stage of stages) {
    stage.setupRows.rules = rules;
    stage.setups.onFinished(async (finished) => {
      if (!finished.some(({ endpoint }) => leavesRows(endpoint))) return;
      const groundTruth = await allRowsOf(stage).read();
      for (const source of ROW_SOURCES) stage.setupRows.noteBefore(source, groundTruth[source] ?? [], finished);
    });
  }
}

export function teachCalls(stages: readonly Stage[], lesson: CallLesson | null): void {
  if (lesson === null) return;
  for (const { plans } of stages.flatMap(({ running }) => running.dependencies ?? [])) {
    plans.noteSites(lesson.sites);
    for (const [endpoint, plan] of lesson.plans) plans.set(endpoint, plan);
    plans.lesson = lesson;
    plans.late = lesson.late;
  }
}

export function teachStatements(stages: readonly Stage[], lesson: StatementLesson | null): void {
  if (lesson === null) return;
  for (const statements of stages.flatMap(({ running }) => running.statements ?? [])) {
    statements.slowDown(lesson.slowMs);
    for (const [endpoint, { moments, effectTables, isBare, habits }] of lesson.byEndpoint) {
      statements.learn(endpoint, moments, isBare);
      statements.effectTables.set(endpoint, effectTables);
      statements.habits.set(endpoint, habits);
    }
  }
}
