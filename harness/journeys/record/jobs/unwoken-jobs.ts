/** Searches the source for scheduled jobs that Idemproof cannot start, so that a run can list them as not tested. */

import type { RouteGap } from "../../../model/run/route-facts.ts";
import { beatTasksIn } from "../../../model/target/beat-tasks.ts";
import type { SourceFile } from "../../../service/source/project-files.ts";

const SCHEDULES: readonly (readonly [file: RegExp, code: RegExp])[] = [
  [/\.go$/, /\btime\.(NewTicker|Tick|Sleep)\([^)]*\btime\.(Minute|Hour)|\.AddFunc\("[@*\d]/],
  [/\.(java|kt)$/, /@Scheduled\(.*(cron|MINUTES|HOURS|DAYS|\d[\d_]{4}\d|\d{5}|PT\d+[MH])/],
  [/\.py$/, /\bcrontab\(|\.(add|scheduled)_job\(.*([cC]ron|minutes|hours|days)|\.every\(.*\)\.(minute|hour|day)/],
];
const COMMENT = /^\s*(#|\/[/*]|\*)/;

/**
 * Lists the scheduled jobs in `files` that Idemproof cannot start.
 * `woken` names the jobs that it can start: command lines, and timers such as `expireOrders in server.mjs`.
 */
export function unwokenJobs(files: readonly SourceFile[], woken: readonly string[]): readonly RouteGap[] {
  return files.flatMap((file) => {
    const tasks = file.path.endsWith(".py") ? beatTasksIn(file.text) : [];
    if (tasks.length === 0) return woken.some((name) => name.includes(` in ${file.path}`)) ? [] : ofSchedules(file);
    return tasks
      .filter((task) => woken.every((name) => !name.split(/\W/).includes(task.replace(/.*\./, ""))))
      .map((task) => ({
        route: `JOB ${task}`,
        reason: "no hook can wake Celery beat. Name a command for it in `jobs`",
      }));
  });
}

function ofSchedules({ path, text }: SourceFile): readonly RouteGap[] {
  const [, code] = SCHEDULES.find(([file]) => file.test(path)) ?? [];
  const lines = code?.test(text) ? text.split("\n") : [];
  const found = lines.flatMap((line, at) => (code?.test(line) && !COMMENT.test(line) ? at + 1 : []));
  const reason = `no hook can wake it (line ${found.join(", ")}). Name a command for its work in \`jobs\`, or let it run every second in tests`;
  return found.length > 0 ? [{ route: `JOB schedule in ${path}`, reason }] : [];
}
