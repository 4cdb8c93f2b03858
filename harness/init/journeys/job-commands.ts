/**
 * Finds commands in the project that may be scheduled jobs. `init` writes them into the target file only as comments,
 * because running them may be unsafe.
 */

import { parseAllDocuments } from "yaml";
import { parseJson } from "../../core/json.ts";
import { beatTasksIn } from "../../model/target/beat-tasks.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";

interface Found {
  readonly command: string;
  readonly path: string;
}

const NAMED_AS_JOB =
  /cron|job|expir|prune|purge|clean.?up|remind|bill|invoice|renew|reconcil|payout|settle|sweep|digest|^send|hourly|daily|nightly|weekly|monthly/i;
const OF_DEVELOPERS = /(^|[\W_])(test|lint|build|dev|watch|seed|docker)/i;
const VENV = /[\w./-]*venv\/bin\//;
const MANAGE = /^([\w-]+\/)*manage\.py$/;
const CRON_LINE = /^[ \t]*(?:@(?!reboot)\w+|[\d*]\S*(?:[ \t]+\S+){4})[ \t]+(.+)$/gm;

/** Returns YAML comments that suggest job commands, for the end of a new target file. Empty if it finds no command. */
export function jobProposals(files: ProjectFiles, { journeys = {}, place }: Pick<Given, "journeys" | "place">): string {
  const start = JSON.stringify(valueIn(place, ["start"]) ?? "");
  const python = /[\w./-]*python[\d.]*(?= \S*manage\.py)/.exec(start)?.[0] ?? `${VENV.exec(start)?.[0] ?? ""}python3`;
  const found = [ofDjango, ofCelery, ofPackage, ofGo, ofCrontabs, ofKubernetes].flatMap((find) => find(files, python));
  const lines = [...new Map(found.map(({ command, path }) => [command, path]))].map(
    ([command, path]) => `#   - ${JSON.stringify(command)} # ${path.replace(/\s/g, " ")}\n`,
  );
  const head =
    "# These commands may be timed jobs. To test one that ends by itself, uncomment its line and the key above it.";
  return lines.length === 0 ? "" : `\n${head}\n# journeys.${Object.keys(journeys)[0]}.jobs:\n${lines.join("")}`;
}

function isJob(name: string): boolean {
  return /^[\w:.-]+$/.test(name) && NAMED_AS_JOB.test(name) && !OF_DEVELOPERS.test(name);
}

function ofDjango({ paths }: ProjectFiles, python: string): readonly Found[] {
  const manage = paths.find((path) => MANAGE.test(path));
  return paths.flatMap((path) => {
    const name = /management\/commands\/([a-z]\w*)\.py$/.exec(path)?.[1] ?? "";
    return manage && isJob(name) ? { command: `${python} ${manage} ${name}`, path } : [];
  });
}

/**
 * Proposes a command for each scheduled Celery task. The command calls the task's function directly, so it needs
 * neither Celery's scheduler (beat) nor a worker.
 */
function ofCelery(files: ProjectFiles, python: string): readonly Found[] {
  const sources = files.paths.filter((path) => path.endsWith(".py"));
  const manage = sources.find((path) => MANAGE.test(path));
  return sources.flatMap((path) =>
    beatTasksIn(files.text(path)).flatMap((task) => {
      const [, module = "", name = task] = /(.*)\.(\w+)$/.exec(task) ?? [];
      const file = new RegExp(`(^|/)${module.replaceAll(".", "/")}(/__init__)?\\.py$`);
      const isOwn = sources.some((one) => file.test(one) && files.text(one).includes(`def ${name}(`));
      const command = `${python}${manage ? ` ${manage} shell` : ""} -c 'from ${module} import ${name}; ${name}()'`;
      return isOwn ? { command, path } : [];
    }),
  );
}

function ofGo({ paths }: ProjectFiles): readonly Found[] {
  return paths.flatMap((path) => {
    const name = /^cmd\/([^/]+)\/main\.go$/.exec(path)?.[1] ?? "";
    return isJob(name) ? { command: `go run ./cmd/${name}`, path } : [];
  });
}

function ofPackage(files: ProjectFiles): readonly Found[] {
  const path = "package.json";
  const names = Object.keys(mapIn(parseJson(files.text(path)), ["scripts"]));
  return names.filter(isJob).map((name) => ({ command: `npm run ${name}`, path }));
}

function ofCrontabs(files: ProjectFiles): readonly Found[] {
  return files.paths
    .filter((path) => /crontab(\.txt)?$|\.cron$|cron\.d\//.test(path))
    .flatMap((path) => {
      const user = /cron\.d\/|etc\/crontab/.test(path) ? /^\S+\s+/ : /^root\s+/;
      const lines = [...files.text(path).matchAll(CRON_LINE)];
      return lines.map(([, line = ""]) => ({
        command: line.replace(user, "").replace(/( [\d&]?>>? ?\S+)+$/, ""),
        path,
      }));
    });
}

function ofKubernetes(files: ProjectFiles): readonly Found[] {
  const quoted = (word: string): string => (/^[\w./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return files.paths
    .filter((path) => /\.ya?ml$/.test(path) && files.text(path).includes("CronJob"))
    .flatMap((path) =>
      containersIn(files.text(path)).flatMap((container) => {
        const words = ["command", "args"].flatMap((key) => valueIn(container, [key]) ?? []);
        const isPlain = words.length > 0 && words.every((word) => typeof word !== "object");
        return isPlain ? { command: words.map(String).map(quoted).join(" "), path } : [];
      }),
    );
}

function containersIn(text: string) {
  try {
    return parseAllDocuments(text, { logLevel: "silent" }).flatMap(
      (one) => valueIn(one.toJS(), ["spec", "jobTemplate", "spec", "template", "spec", "containers"]) ?? [],
    );
  } catch {
    // Skip a file that cannot be parsed, such as a template.
    return [];
  }
}
