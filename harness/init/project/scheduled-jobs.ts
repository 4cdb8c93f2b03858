/** Finds a project's scheduled jobs in its crontab, in crontab lines of its README, and in its package scripts. */
import { basename } from "node:path";
import { parseJson } from "../../core/json.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";

const LIST = /(^|\/)(crontab[\w.-]*|[\w.-]+\.cron(tab)?|cron\.d\/[\w.-]+|readme[\w.-]*\.md)$/i;
const CRON_LINE =
  /^[ \t]*(?:(?:[\d*][\d*/,-]*[ \t]+){3}(?:[\w*/,-]+[ \t]+){2}|@(?:hourly|daily|weekly|monthly)\s)(.+)$/gm;
/** Matches the name of a package script that runs on a schedule. */
const SCHEDULED_NAME = /(^|[:_-])(cron|hourly|daily|nightly|weekly|monthly)($|[:_-])/;
const PROGRAM = /(?:^|[\s/])(?:python[\d.]*|node|tsx|ts-node)((?: +-[\w=.-]+)*) +([\w./-]+)/;
/** Matches a program that schedules its own work, and never exits. */
const OWN_CLOCK = /node-cron|node-schedule|CronJob|croner|setInterval\(|apscheduler|import schedule|while True/;

/** Returns the paths of the project's own programs. A crontab may also list backups and other work. */
export function scheduledScriptsIn(files: ProjectFiles): readonly string[] {
  const scripts = mapIn(parseJson(files.text("package.json")), ["scripts"]);
  const lines = [
    ...cronLinesIn(files),
    ...Object.entries(scripts).flatMap(([name, line]) => (SCHEDULED_NAME.test(name) ? String(line) : [])),
  ];
  return lines.flatMap((line) => {
    const [, name = ""] = /\b(?:npm|yarn|pnpm)(?: +(?:run|-s|--silent))* +([\w:-]+)/.exec(line) ?? [];
    return scriptOf(String(scripts[name] ?? line), files) ?? [];
  });
}

function cronLinesIn(files: ProjectFiles): readonly string[] {
  return files.paths
    .filter((path) => LIST.test(path))
    .flatMap((path) => [...files.text(path).matchAll(CRON_LINE)].map(([, line = ""]) => line));
}

function scriptOf(line: string, files: ProjectFiles): string | null {
  const [, flags = "", named = ""] = PROGRAM.exec(line) ?? [];
  const wanted = flags.endsWith(" -m") ? `${named.replaceAll(".", "/")}.py` : named;
  const script = files.paths
    .filter((path) => `/${wanted}`.endsWith(`/${path}`))
    .toSorted((one, other) => other.length - one.length)[0];
  if (script === undefined || (basename(script) !== "manage.py" && OWN_CLOCK.test(files.text(script)))) return null;
  return script;
}
