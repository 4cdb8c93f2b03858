/**
 * `npm run compare:verdicts -- <other checkout> <folders...>`: judges every history.ndjson below the folders with the
 * build of another checkout and with this one, and prints what differs. Both judges run in this process.
 */
import { existsSync, readdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { storedRun } from "../../api/stored-run.ts";
import { messageOf } from "../../core/fail.ts";
import type { Report } from "../../report/report.ts";
import { differencesBetween } from "./differences.ts";

type Judge = typeof storedRun;

const [checkout, ...folders] = process.argv.slice(2);
if (checkout === undefined || folders.length === 0) refuse("usage: compare:verdicts -- <other checkout> <folders...>");
const histories = folders.flatMap(historiesBelow);
const otherJudge = await judgeOf(checkout);

let differing = 0;
for (const history of histories) {
  const lines = await differencesIn(history);
  if (lines.length === 0) continue;
  differing += 1;
  process.stdout.write(`${[history, ...lines].join("\n  ")}\n`);
}
process.stdout.write(`${differing} of ${histories.length} histories differ (${checkout} -> this build)\n`);
if (differing > 0) process.exitCode = 1;

function historiesBelow(folder: string): readonly string[] {
  const paths = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: "utf8" }) : [];
  const found = paths.filter((path) => basename(path) === "history.ndjson").map((path) => join(folder, path));
  return found.length > 0 ? found.sort() : refuse(`found no history.ndjson below ${folder}`);
}

async function judgeOf(checkout: string): Promise<Judge> {
  const path = resolve(checkout, "dist", "harness", "api", "stored-run.js");
  if (!existsSync(path)) refuse(`found no ${path}, expected a checkout in which \`npm ci\` has run`);
  return ((await import(pathToFileURL(path).href)) as { storedRun: Judge }).storedRun;
}

/** A history that cannot be judged counts as a difference, because nothing shows that the builds agree. */
async function differencesIn(history: string): Promise<readonly string[]> {
  const before = await reportBy(otherJudge, history, "the other build");
  const after = await reportBy(storedRun, history, "this build");
  if (typeof before !== "string" && typeof after !== "string") return differencesBetween(before, after);
  return [before, after].filter((one) => typeof one === "string");
}

/** Resolves to the report, or to an error message if the build cannot judge the history. */
function reportBy(judge: Judge, history: string, build: string): Promise<Report | string> {
  return judge(history).then(
    ({ report }) => report,
    (error: unknown) => `${build} cannot judge it: ${messageOf(error)}`,
  );
}

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}
