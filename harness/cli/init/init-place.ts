/** Where the service is: `start` or `urls`, from the options and a partial target file together. */
import { dirname, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { kindOf, namesIn } from "../../core/placeholder.ts";
import type { Written } from "../../detect/sample.ts";
import { SQL_STORES } from "../../stores/list.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { InitOptions } from "./init-options.ts";
import type { PartialFile } from "./init-partial.ts";

/** Real applications on a busy machine need more than the default. A replica that ends is noticed at once. */
const READY_MS = 120_000;

/** Null: nothing names a service. `origin`: that of a curl command. `output`: the file to write. `composed`: from `--compose`. */
export function placeOf(
  options: InitOptions,
  partial: PartialFile | null,
  origin: string | null,
  output: string,
  composed: Written = {},
): Written | null {
  const { start, urls } = partial?.value ?? {};
  const isStarted = isStartedBy(options, partial);
  if (isStarted && (options.url ?? urls) !== undefined)
    throw new Failure("usage", "found both a start command and URLs of a running service, expected one of them");
  if (options.url !== undefined && urls !== undefined)
    throw new Failure("usage", `found --url, and \`urls\` in ${partial?.path}, expected one of them`);
  const idle = (["prepare", "ready", "env"] as const).find((name) => options[name] !== undefined);
  if (!isStarted && idle !== undefined)
    throw new Failure("usage", `found --${idle} without --start, expected --start too`);
  if (isStarted) return { start: startOf(options, start === undefined ? null : partial, output, composed) };
  const given = options.url ?? urls ?? (origin === null ? null : [origin]);
  return given === null ? null : { urls: given };
}

export function isStartedBy(options: InitOptions, partial: PartialFile | null): boolean {
  return (options.start ?? options.compose ?? partial?.value["start"]) !== undefined;
}

/** Did `init` add `DATABASE_URL` on its own? */
export function isPostgresAssumed(
  { env = [], start, prepare, database, compose }: InitOptions,
  own: Written = {},
): boolean {
  if ((compose ?? mapIn(own, ["start"])["compose"]) !== undefined) return false;
  const named = namesIn(JSON.stringify([own["start"], env, start, prepare])).map(kindOf);
  const isSet = env.some((line) => line.startsWith("DATABASE_URL=")) || "DATABASE_URL" in mapIn(own, ["start", "env"]);
  const hasFile = JSON.stringify([database, own["effects"]]).includes("sqlite://");
  // `--env 'DB=${postgres}'` comes with DATABASE_URL too.
  const others = SQL_STORES.filter(({ id }) => id !== "postgres" || own["start"] !== undefined);
  return !isSet && !hasFile && !others.some(({ id }) => named.includes(id));
}

/** Options replace the lines of the file. */
function startOf(options: InitOptions, partial: PartialFile | null, output: string, composed: Written): Written {
  const { start: command, prepare, ready, env = [] } = options;
  const { directory: ownDirectory, ...own } = mapIn(partial?.value, ["start"]);
  const variables = env.map((line) => {
    const at = line.indexOf("=");
    if (at < 1) throw new Failure("usage", `--env: found ${line}, expected NAME=value`);
    return [line.slice(0, at), line.slice(at + 1)];
  });
  const folder = partial === null ? process.cwd() : resolve(dirname(partial.path), String(ownDirectory ?? "."));
  const isInPlace = partial !== null && dirname(resolve(output)) === dirname(resolve(partial.path));
  const directory = isInPlace ? ownDirectory : relative(dirname(resolve(output)), folder) || (ownDirectory && ".");
  if ((composed["compose"] ?? own["compose"]) !== undefined) {
    const all = { ...mapIn(own, ["env"]), ...Object.fromEntries(variables) };
    return {
      // The paths of a new proposal start at the target file.
      ...(Boolean(directory) && composed["compose"] === undefined && { directory }),
      ...composed,
      ...own,
      ...(prepare !== undefined && { prepare }),
      ...(Object.keys(all).length > 0 && { env: all }),
      ...(ready !== undefined && { ready }),
      readyMs: own["readyMs"] ?? READY_MS,
    };
  }
  return {
    ...(Boolean(directory) && { directory }),
    ...own,
    ...(prepare !== undefined && { prepare }),
    ...(command !== undefined && { command }),
    env: {
      ...(!namesIn(JSON.stringify(own)).includes("port") && { PORT: "${port}" }),
      ...(isPostgresAssumed(options, partial?.value) && { DATABASE_URL: "${postgres}" }),
      ...mapIn(own, ["env"]),
      ...Object.fromEntries(variables),
    },
    ...(ready !== undefined && { ready }),
    readyMs: own["readyMs"] ?? READY_MS,
  };
}
