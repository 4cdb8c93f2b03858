/**
 * Runs the job of an API call with the same functions as the command line. Imports only the code that this job needs.
 */
import { randomUUID } from "node:crypto";
import { join, resolve } from "node:path";
import { saveReports } from "../reports/save-reports.ts";
import type { Observer } from "../run/run-parts.ts";
import type { WholeRun } from "../run/whole-run.ts";
import type { Choices, Job, JobReport } from "./messages.ts";
import { returnedReport } from "./returned-report.ts";

export async function doJob(job: Job, observer: Observer): Promise<JobReport> {
  if (job.name === "check") return check(job.path, job.choices, observer);
  if (job.name === "merge") return merge(job.folders, job.choices, observer);
  const { partsAt, partsOfObject } = await import("../target/target-parts.ts");
  const parts = typeof job.target === "string" ? await partsAt(job.target) : partsOfObject(job.target);
  const reportDir = job.choices.reportDir ?? newReportDir(parts[0].target.file.name);
  observer.signal.throwIfAborted();
  if (job.name === "load") {
    const { loadTarget } = await import("../load/load-target.ts");
    const words = [typeof job.target === "string" ? job.target : "<target file>"];
    const report = await loadTarget(parts, words, { ...job.choices, reportDir }, observer);
    return { ...report, passed: report.result === "pass", reportDir: resolve(reportDir), warnings: [] };
  }
  const choices = { ...job.choices, reportDir };
  if (job.name === "run") {
    const { runTarget } = await import("../run/run-target.ts");
    return returned(await runTarget(parts, choices, observer));
  }
  if (job.name === "fuzz") {
    const { fuzzTarget } = await import("../fuzz/fuzz-target.ts");
    return returned(await fuzzTarget(parts, choices, observer));
  }
  const { exploreTarget } = await import("../explore/explore-target.ts");
  return returned(await exploreTarget(parts, choices, observer));
}

function returned({ parts, report, error }: WholeRun): JobReport {
  if (error !== undefined) throw error;
  return returnedReport(parts, report);
}

async function check(given: string, { reportDir }: Choices, { progress }: Observer): Promise<JobReport> {
  const { storedRun } = await import("../stored-run.ts");
  const { historyAt, saveStoredWhole, storedWhole } = await import("../stored-parts.ts");
  progress.step("judging");
  const whole = await storedWhole(given, {});
  if (whole !== null) {
    if (reportDir !== undefined) await saveStoredWhole(whole, resolve(reportDir));
    return returned(whole);
  }
  const path = historyAt(given);
  const { report, judgement } = await storedRun(path);
  if (reportDir !== undefined) await saveReports(report, judgement, resolve(reportDir), path);
  return { ...report, passed: report.verdict === "pass", warnings: [] };
}

async function merge(folders: readonly string[], given: Choices, observer: Observer): Promise<JobReport> {
  const { findShards } = await import("../merge/find-shards.ts");
  const shards = await findShards(folders);
  const choices = { reportDir: newReportDir("merged"), ...given };
  if (shards[0].mark.command === "load") {
    const { mergeLoads } = await import("../merge/merge-loads.ts");
    const report = await mergeLoads(shards, choices);
    return { ...report, passed: report.result === "pass", reportDir: resolve(choices.reportDir), warnings: [] };
  }
  const { mergeRuns } = await import("../merge/merge-runs.ts");
  return returned(await mergeRuns(shards, choices, observer));
}

/** A new report folder. Its name starts with the time, so the folders sort by age. */
function newReportDir(target: string): string {
  const time = new Date().toISOString().slice(0, 19).replaceAll(":", "-");
  return join(".idemproof", "runs", `${time}-${target.slice(0, 80)}-${randomUUID().slice(0, 8)}`);
}
