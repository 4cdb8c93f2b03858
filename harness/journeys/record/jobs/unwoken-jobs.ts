/** Searches the source for slow schedules that no hook can wake, so that a run lists them as not tested. */

import type { RouteGap } from "../../../model/run/route-facts.ts";

const SCHEDULES: readonly (readonly [file: RegExp, code: RegExp])[] = [
  [/\.go$/, /\btime\.(NewTicker|Tick|Sleep)\([^)]*\btime\.(Minute|Hour)|\.AddFunc\("[@*\d]/],
  [/\.(java|kt)$/, /@Scheduled\(.*(cron|MINUTES|HOURS|DAYS|\d[\d_]{4}\d|\d{5}|PT\d+[MH])/],
  [/\.py$/, /\bcrontab\(|\.(add|scheduled)_job\(.*([cC]ron|minutes|hours|days)|\.every\(.*\)\.(minute|hour|day)/],
];
const COMMENT = /^\s*(#|\/[/*]|\*)/;

export function unwokenJobs(files: readonly { readonly path: string; readonly text: string }[]): readonly RouteGap[] {
  return files.flatMap(({ path, text }) => {
    const [, code] = SCHEDULES.find(([file]) => file.test(path)) ?? [];
    const lines = code?.test(text) ? text.split("\n") : [];
    const found = lines.flatMap((line, at) => (code?.test(line) && !COMMENT.test(line) ? at + 1 : []));
    const reason = `no hook can wake it (line ${found.join(", ")}). Name its command in \`jobs\`, or let it run every second in tests`;
    return found.length > 0 ? { route: `JOB schedule in ${path}`, reason } : [];
  });
}
