/** Finds a project's scheduled jobs in its crontab, in crontab lines of its README, and in its package scripts. */
import { basename } from "node:path";
import { parseJson } from "../../core/json.ts";
import { distinct } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { programPath } from "./stacks/workspace.ts";

export interface ScheduledJob {
  /** The file that lists the job, such as `crontab`. */
  readonly place: string;
  /** The path of the project's script that the job runs. */
  readonly script: string;
  /** The command without the folders, wrappers, and redirections of the server that it was written for. */
  readonly command: string;
}

const LIST = /(^|\/)(crontab[\w.-]*|[\w.-]+\.cron(tab)?|cron\.d\/[\w.-]+|readme[\w.-]*\.md)$/i;
const CRON_LINE =
  /^[ \t]*(?:(?:[\d*][\d*/,-]*[ \t]+){3}(?:[\w*/,-]+[ \t]+){2}|@(?:hourly|daily|weekly|monthly)\s)(.+)$/gm;
/** Matches the name of a package script that runs on a schedule. */
const SCHEDULED_NAME = /(^|[:_-])(cron|hourly|daily|nightly|weekly|monthly)($|[:_-])/;
const PROGRAM = /(?:^|[\s/])(python[\d.]*|node|tsx|ts-node)((?: +-[\w=.-]+)*) +([\w./-]+)((?: +(?!\d>)[\w=.-]+)*)/;
/** Matches a program that schedules its own work, and never exits. */
const OWN_CLOCK = /node-cron|node-schedule|CronJob|croner|setInterval\(|apscheduler|import schedule|while True/;

/**
 * Returns only the project's own programs. A crontab may also list backups and other work that a test must not start.
 */
export function scheduledJobsIn(files: ProjectFiles): readonly ScheduledJob[] {
  const scripts = mapIn(parseJson(files.text("package.json")), ["scripts"]);
  const lines = [
    ...cronLinesIn(files),
    ...Object.entries(scripts).flatMap(([name, line]) =>
      SCHEDULED_NAME.test(name) ? { place: "package.json", line: String(line) } : [],
    ),
  ];
  const jobs = lines.flatMap(({ place, line }) => {
    const [, name = ""] = /\b(?:npm|yarn|pnpm)(?: +(?:run|-s|--silent))* +([\w:-]+)/.exec(line) ?? [];
    const job = jobOf(String(scripts[name] ?? line), files);
    return job === null ? [] : { place, ...job };
  });
  return distinct(jobs, ({ command }) => command);
}

function cronLinesIn(files: ProjectFiles): readonly { readonly place: string; readonly line: string }[] {
  return files.paths
    .filter((path) => LIST.test(path))
    .flatMap((place) => [...files.text(place).matchAll(CRON_LINE)].map(([, line = ""]) => ({ place, line })));
}

function jobOf(line: string, files: ProjectFiles): Omit<ScheduledJob, "place"> | null {
  const [, program = "", flags = "", named = "", rest = ""] = PROGRAM.exec(line) ?? [];
  const isModule = flags.endsWith(" -m");
  const wanted = isModule ? `${named.replaceAll(".", "/")}.py` : named;
  const script = files.paths
    .filter((path) => `/${wanted}`.endsWith(`/${path}`))
    .toSorted((one, other) => other.length - one.length)[0];
  if (script === undefined || (basename(script) !== "manage.py" && OWN_CLOCK.test(files.text(script)))) return null;
  const runner = program.startsWith("python") ? "python3" : program === "node" ? program : programPath(files, program);
  return { script, command: `${runner}${flags} ${isModule ? named : script}${rest}` };
}
