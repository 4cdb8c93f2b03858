/**
 * Reads and writes the service's SQLite file. The driver is synchronous, so it runs in a child process that can be
 * killed on a timeout.
 */
import { fork } from "node:child_process";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { QueryFailed } from "../query-failed.ts";
import type { Reading } from "../reading.ts";
import { newCopyPath } from "./file-copy.ts";
import type { QueryJob, QueryResult } from "./query-process.ts";

/** A write gets this much longer than its wait for a lock, so that its process can report that lock. */
const REPORT_MS = 30_000;

export async function readSqlite(
  path: string,
  queries: readonly string[],
  signal: AbortSignal,
  timeoutMs: number,
): Promise<readonly Reading[]> {
  if (!existsSync(path)) throw new Error(`found no file ${path}, expected the service's SQLite database: check \`on\``);
  const result = await resultOf({ path, queries, timeoutMs }, signal);
  if ("readings" in result) return result.readings;
  throw new QueryFailed(result.index, result.error);
}

/** Runs the statements in one transaction. */
export async function writeSqlite(path: string, queries: readonly string[], timeoutMs: number): Promise<void> {
  const result = await resultOf({ path, queries, timeoutMs, isWrite: true }, new AbortController().signal);
  if ("error" in result) throw new Error(`cannot inject a fault into ${path}: ${result.error}`);
}

function resultOf(job: Omit<QueryJob, "copy">, signal: AbortSignal): Promise<QueryResult> {
  const copy = newCopyPath();
  return fromProcess({ ...job, copy }, signal).finally(() => rm(copy, { force: true }));
}

function fromProcess(job: QueryJob, signal: AbortSignal): Promise<QueryResult> {
  const timeout = job.timeoutMs + (job.isWrite ? REPORT_MS : 0);
  const program = new URL("./query-process.js", import.meta.url);
  const child = fork(program, { execArgv: [], stdio: "ignore", signal, timeout, killSignal: "SIGKILL" });
  return new Promise((resolve, reject) => {
    child.once("message", (result) => resolve(result as QueryResult));
    child.on("error", reject);
    child.once("close", () => {
      reject(new Error(child.killed ? `SQLite gave no result within ${timeout} ms` : "the SQLite driver crashed"));
    });
    child.send(job);
  });
}
