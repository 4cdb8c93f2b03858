/** Chooses a value for a variable without which the service does not start. */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import type { Drivers } from "../databases/store-variables.ts";
import { sqlKindOf } from "../stacks/stack.ts";
import { envAssignments } from "./env-files.ts";
import { isHarmless, madeUpValue } from "./env-values.ts";
import { variablesFor } from "./variables.ts";

/**
 * Typical values, chosen by the suffix of the variable's name. Feature flags are set to false, so that no optional
 * feature starts.
 */
const TYPICAL = [
  [/(TTL|TIMEOUT|_MS|SECONDS|MINUTES|HOURS|DAYS|_MAX|LIMIT|SIZE|_IN|INTERVAL|DELAY)$/, "3600"],
  [/(ROUNDS|RETRIES|ATTEMPTS|_COUNT|THREADS|WORKERS)$/, "4"],
  [/ENABLED?$/, "false"],
  [/CRON$/, "0 0 0 1 1 *"],
  [/(EMAIL|MAIL_(FROM|SENDER))$/, "idemproof@example.com"],
] as const;

/** `ofType` is a fallback value that fits the type that the code declares for the variable. */
export function requiredValue(name: string, files: ProjectFiles, drivers: Drivers, ofType?: string): string {
  if (/(^|_)(DB|DATABASE|SQLITE)_(FILE|PATH)$/.test(name)) return "${scratch}/app.db";
  const assigned = envAssignments(files, [], "", name).filter((one) => one.name === name && one.value !== "");
  const [usual] = variablesFor([{ name, fallback: undefined }], assigned, drivers, false);
  const own = assigned[0]?.value ?? "";
  const kind = /DIALECT$|^(DB|DATABASE)_(CLIENT|TYPE|DRIVER)$/.test(name) ? sqlKindOf(drivers.libraries) : null;
  const [, typical] = TYPICAL.find(([ending]) => ending.test(name)) ?? [];
  const guessed = typical ?? ofType ?? valueOfField(name, files);
  return usual?.value ?? (isHarmless(name, own) ? own : (kind ?? guessed ?? madeUpValue(name, own)));
}

/**
 * Makes up a value for a variable that a Python settings class declares as a boolean or a number, such as
 * `production: bool`.
 */
function valueOfField(name: string, files: ProjectFiles): string | undefined {
  const type = files.find(new RegExp(`^ +${name.replaceAll(/\W/g, "_")}: (bool|int|float)$`, "i"))?.match[1];
  return type && (type === "bool" ? "false" : "10");
}
