/**
 * Failures that are not repaired yet. The next run replaces its report directory, so the evidence of each failure is
 * copied to `.idemproof/failures/<target>/`. `idemproof again` replays what is on the list there.
 */

import { randomUUID } from "node:crypto";
import { constants } from "node:fs";
import { copyFile, mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure, messageOf } from "../../core/fail.ts";
import { type NewContent, replaceFiles } from "../../core/replace-files.ts";
import { warn } from "../../core/warning.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import type { Excerpt } from "../../report/failures/excerpt.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import { shownFailure } from "../../report/reporters/failures/shown-failure.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { headlineOf } from "../../report/reporters/html/headline.ts";
import { failuresIn, type OpenFailure } from "./failure-list.ts";

const ROOT = join(".idemproof", "failures");
const LIST = "open.json";
/** The failures that `again` has found fixed. The report of their run still has them. */
const FIXED_LIST = "fixed.json";
const FILES = ["history.ndjson", "report.json", "report.html"];
/** Waits up to 30 s for the lock. That is enough on a busy machine, because a run holds it for milliseconds. */
const LOCK = { triesMax: 600, pauseMs: 50 };

/** The failures of one target, and the folder of their list. */
export interface FailureList {
  readonly directory: string;
  readonly failures: readonly OpenFailure[];
}

/**
 * Saves the run's failures for `idemproof again`. An error here is only a warning, because it must not change the
 * verdict.
 */
export async function keepFailures(report: Report, reports: string, excerpts: readonly Excerpt[] = []): Promise<void> {
  await keep(report, reports, excerpts).catch((error: unknown) => {
    warn(`the failures were not kept for \`again\` (${messageOf(error)})`);
  });
}

/**
 * Copies the evidence of a failed run, and adds its causes to the open failures. Replaces the entries with the same
 * cause.
 */
async function keep(report: Report, reports: string, excerpts: readonly Excerpt[]): Promise<void> {
  const causes = toldCauses(report).filter(({ isAdvice }) => !isAdvice);
  if (report.verdict !== "fail" || report.recipe === null || causes.length === 0) return;
  // Uses an absolute path. A recursive `mkdir` of a relative path never returns if the working directory was deleted.
  const directory = resolve(ROOT, folderNameOf(report.target));
  // Adds a random suffix, because two runs can begin in the same millisecond.
  const run = folderNameOf(`${report.startedAt}-${randomUUID().slice(0, 8)}`);
  await mkdir(join(directory, run), { recursive: true });
  await Promise.all(
    FILES.map((name) => copyFile(join(reports, name), join(directory, run, name), constants.COPYFILE_FICLONE)),
  );
  const found = causes.map((cause) => {
    const { id, invariant, message } = cause.lead;
    const headline = headlineOf(shownFailure(cause), excerpts.find(({ violation }) => violation === id) ?? null);
    return {
      finding: cause.id,
      violation: id,
      invariant,
      message,
      headline,
      cause: causeOf(cause.lead),
      run,
    };
  });
  await using _ = await lock(directory);
  const before = await listIn(directory);
  // `again` checks all trials of a journey's failure, so an entry for only one of them is not needed.
  const joined = causes.flatMap(({ others }) => others.filter(({ route }) => route)).map(causeOf);
  const isReplaced = (old: OpenFailure) => joined.includes(old.cause) || found.some((one) => replaces(one, old));
  const failures = [...found, ...before.filter((old) => !isReplaced(old))];
  replaceFiles([listFile(directory, failures)]);
  // Deletes the evidence that no entry refers to any more. Otherwise the folder would grow with every run.
  const replaced = before.filter((one) => failures.every((other) => other.run !== one.run));
  await Promise.all(replaced.map((one) => rm(join(directory, one.run), { recursive: true, force: true })));
}

function causeOf({ invariant, advice, trigger, route }: ReportedViolation): string {
  const ofRoute = route && `${route.name} ${route.disturbance} ${route.places[0]} ${advice?.id}`;
  return ofRoute ?? advice?.id ?? `${invariant} ${trigger}`;
}

function replaces(one: OpenFailure, old: OpenFailure): boolean {
  return one.finding === old.finding || [one.cause, one.invariant].includes(old.cause);
}

/** The lists of all targets that have open failures. */
export async function openFailures(): Promise<readonly FailureList[]> {
  const names = await readdir(ROOT).catch((): string[] => []);
  const lists = await Promise.all(
    names.sort().map(async (name) => {
      const directory = join(ROOT, name);
      return { directory, failures: await listIn(directory) };
    }),
  );
  return lists.filter(({ failures }) => failures.length > 0);
}

/** Moves a failure from the open ones to the fixed ones, and keeps its evidence files. */
export async function closeFailure(directory: string, failure: OpenFailure): Promise<void> {
  const { violation, run } = failure;
  await using _ = await lock(directory);
  const left = (await listIn(directory)).filter((one) => one.violation !== violation || one.run !== run);
  const fixed = [...(await listIn(directory, FIXED_LIST)), failure];
  replaceFiles([listFile(directory, fixed, FIXED_LIST), listFile(directory, left)]);
}

/** The failures of this report that `again` has found fixed since. */
export async function fixedFailuresOf({ target, startedAt }: Report): Promise<readonly OpenFailure[]> {
  const fixed = await listIn(join(ROOT, folderNameOf(target)), FIXED_LIST);
  return fixed.filter(({ run }) => run.startsWith(folderNameOf(startedAt)));
}

/** Locks the list. Otherwise two runs that end together could drop each other's entries. */
async function lock(directory: string): Promise<AsyncDisposable> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await ReportDirectory.claim(directory);
    } catch (error) {
      // Retries only if another run holds the lock. An error with a `cause` comes from the file system, so waiting does
      // not help.
      const isTaken = error instanceof Failure && error.cause === undefined;
      if (!isTaken || tries === LOCK.triesMax) throw error;
      await sleep(LOCK.pauseMs);
    }
  }
}

async function listIn(directory: string, name = LIST): Promise<readonly OpenFailure[]> {
  const path = join(directory, name);
  const text = await readFile(path, "utf8").catch(() => "[]");
  try {
    return failuresIn(text);
  } catch (error) {
    const advice = "Remove the file to begin a new list";
    throw new Failure("usage", `${path}: found no list of failures (${messageOf(error)}). ${advice}`, { cause: error });
  }
}

function listFile(directory: string, failures: readonly OpenFailure[], name = LIST): NewContent {
  return { path: join(directory, name), content: `${JSON.stringify(failures, null, 2)}\n` };
}

/** Replaces unsafe characters, because the name of a target may contain anything. */
function folderNameOf(name: string): string {
  return name.replace(/[^\w-]+/g, "-").slice(0, 80) || "target";
}
