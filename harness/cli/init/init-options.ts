/** The options of `init`, and what they say about the service and its database. */
import { dirname, relative, resolve } from "node:path";
import type { Command } from "commander";
import { Failure } from "../../core/fail.ts";
import { namesIn } from "../../core/placeholder.ts";
import type { Written } from "../../detect/sample.ts";
import { type Backend, EMBEDDED } from "../../lab/backend.ts";
import { storeNamed } from "../../lab/store.ts";
import { keepSecret } from "../../model/target/secrets.ts";
import { SQL_SCHEMES, SQL_STORES, storeAt } from "../../stores/list.ts";
import { withEnvironment } from "../../target-file/environment-values.ts";
import { collect, several } from "../options/options.ts";

export interface InitOptions {
  readonly request?: readonly string[];
  readonly body?: string;
  readonly header?: readonly string[];
  readonly keyHeader?: string;
  readonly keyField?: string;
  readonly start?: string;
  readonly prepare?: string;
  readonly ready?: string;
  readonly env?: readonly string[];
  readonly url?: readonly string[];
  readonly database?: string;
  readonly output: string;
  readonly allowHost?: readonly string[];
  readonly yes?: boolean;
  readonly json?: boolean;
}

export function addInitOptions(command: Command): Command {
  return command
    .option("--request <line>", "the request of an operation, such as 'POST /orders' (repeatable)", collect)
    .option("--body <text>", "its body as JSON or as a form, or @file")
    .option("--header <line>", "a header of the request, such as 'authorization: Bearer …' (repeatable)", collect)
    .option("--key-header <name>", "the header that carries the key (default: Idempotency-Key)")
    .option("--key-field <pointer>", "the field of the body that carries the key, such as /request_id")
    .option("--start <command>", "how to start the service; PORT and DATABASE_URL are set")
    .option("--prepare <command>", "what to run once before, such as a migration")
    .option("--ready <line>", "a request that gets a 2xx when the service is ready (default: usual ones are tried)")
    .option("--env <name=value>", "another variable for the service, such as 'DB=${postgres}' (repeatable)", collect)
    .option("--url <url>", "a service that runs already, instead of --start (repeatable)", several)
    .option(
      "--database <where>",
      "with --url: the URL of the service's PostgreSQL or MySQL. With --start: the lab's PostgreSQL, as for run",
    )
    .option("--output <file>", "the file to write", "target.yaml")
    .option("--allow-host <host>", "send requests to a host that is not this machine (repeatable)", several)
    .option("--yes", "accept the proposals, and send the requests without asking")
    .option("--json", "print JSON");
}

/** Refuses options that contradict each other, or would have no effect. */
export function checkInitOptions(options: InitOptions): void {
  if (options.start !== undefined && options.url !== undefined)
    throw new Failure("usage", "found both --start and --url, expected one of them");
  if (options.keyHeader !== undefined && options.keyField !== undefined)
    throw new Failure("usage", "found both --key-header and --key-field, expected one of them");
  const idle = (["prepare", "ready", "env"] as const).find((name) => options[name] !== undefined);
  if (options.start === undefined && idle !== undefined)
    throw new Failure("usage", `found --${idle} without --start, expected --start too`);
}

/** `start` of a target file that lies at `file`. */
export function startOf({ start, prepare, env = [] }: InitOptions, ready: string, file = "target.yaml"): Written {
  const own = env.map((line) => {
    const at = line.indexOf("=");
    if (at < 1) throw new Failure("usage", `--env: found ${line}, expected NAME=value`);
    return [line.slice(0, at), line.slice(at + 1)];
  });
  const hasOtherDatabase = env.flatMap(namesIn).some((name) => name !== "postgres" && storeNamed(SQL_STORES, name));
  const directory = relative(dirname(resolve(file)), process.cwd());
  return {
    ...(directory !== "" && { directory }),
    ...(prepare !== undefined && { prepare }),
    command: start,
    env: { PORT: "${port}", ...(!hasOtherDatabase && { DATABASE_URL: "${postgres}" }), ...Object.fromEntries(own) },
    ready,
  };
}

/** `--database`, with the value of `${env:NAME}`. */
export function databaseOf({ database, start }: InitOptions): Backend {
  if (database === undefined) return EMBEDDED;
  if (start !== undefined && (database === "embedded" || database === "container")) return { kind: database };
  const { value, secrets, mistakes } = withEnvironment(database, process.env);
  if (mistakes[0] !== undefined) throw new Failure("usage", `--database: ${mistakes[0].problem}`);
  // libpq allows a URL without a host, whose socket stands behind `?host=`.
  const url = String(value).replace(/@\/(?=.*[?&]host=)/, "@localhost/");
  keepSecret(secrets);
  const store = storeAt(url);
  if (URL.canParse(url) && (start === undefined ? store?.sql : store?.id === "postgres")) return { kind: "url", url };
  const expected =
    start === undefined
      ? `the ${SQL_SCHEMES} URL of the service's database`
      : "embedded, container, or a postgres:// URL";
  throw new Failure("usage", `--database: expected ${expected}`);
}
