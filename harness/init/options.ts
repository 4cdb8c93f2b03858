/** Defines, validates, and parses the command-line options of `init`. */
import { type Command, Option } from "commander";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { msWithUnit } from "../core/duration.ts";
import { Failure } from "../core/fail.ts";
import { keepSecret } from "../model/target/secrets.ts";
import { start } from "../model/target/target-start.ts";
import { type Backend, EMBEDDED } from "../service/backend.ts";
import { SQL_SCHEMES, storeAt } from "../service/stores/list.ts";
import { withEnvironment } from "../target-file/environment-values.ts";

export interface InitOptions {
  readonly request?: readonly string[];
  readonly body?: string;
  readonly header?: readonly string[];
  /** No flag: the address in a curl command or a URL. */
  readonly origin?: string;
  readonly keyHeader?: string;
  readonly keyField?: string;
  readonly start?: string;
  readonly compose?: readonly string[];
  readonly service?: string;
  readonly migrate?: string;
  readonly prepare?: string;
  readonly worker?: readonly string[];
  readonly envFile?: readonly string[];
  readonly dependency?: readonly string[];
  readonly webhook?: readonly string[];
  readonly record?: boolean;
  readonly recordCommand?: string;
  readonly recordPort?: string;
  readonly recordVariable?: string;
  readonly operations?: boolean;
  readonly recordedHost?: string;
  readonly ci?: boolean;
  readonly run?: boolean;
  readonly ready?: string;
  readonly readyTimeout?: string;
  readonly env?: readonly string[];
  readonly url?: readonly string[];
  readonly database?: string;
  readonly output?: string;
  readonly allowHost?: readonly string[];
  readonly allow?: readonly string[];
  readonly skipDatabaseCheck?: boolean;
  readonly skipAddressCheck?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

export const SQLITE = "sqlite://";

export function addInitOptions(command: Command): Command {
  return command
    .option("--request <line>", "a request to test, such as 'POST /orders' (repeatable)", collect)
    .option("--body <text>", "the request body: JSON, a form, or @file")
    .option("--header <line>", "a request header, such as 'authorization: Bearer …' (repeatable)", collect)
    .option("--key-header <name>", "the header that carries the key (default: Idempotency-Key)")
    .option("--key-field <pointer>", "the body field that carries the key, such as /request_id")
    .option("--webhook <file>", "a webhook's JSON payload; --request names its route (repeatable)", collect)
    .option("--record", "record the requests that you send until you press Enter")
    .addOption(
      new Option(
        "--record-command <command>",
        "record the requests of this test, which either calls $IDEMPROOF_URL or runs your app in-process",
      ).implies({ record: true }),
    )
    .addOption(
      new Option("--record-port <port>", "the fixed port that your test or front end calls").implies({ record: true }),
    )
    .option("--record-variable <name>", "the variable from which your test reads the URL")
    .option("--operations", "write the requests under `operations` in the target file, instead of as a journey")
    .option("--recorded-host <host>", "which host in the recorded requests is your service (default: detected)")
    .option("--start <command>", "the start command, which gets PORT and DATABASE_URL (default: detected)")
    .option("--compose <file>", "start everything from this compose file (repeatable)", collect)
    .option("--service <name>", "the compose service to test (default: detected)")
    .option("--migrate <command>", "run this migration once, before the start")
    .option("--prepare <command>", "run this command in each environment, after the migration")
    .option("--worker <command>", "run this process beside the service (repeatable)", collect)
    .option("--ready <line>", "the health check, such as 'GET /health' (default: detected)")
    .option(
      "--ready-timeout <time>",
      "how long the service may take to start; a service that makes progress gets more time (default: 2m)",
    )
    .option("--env <name=value>", "another variable for the service, such as 'DB=${postgres}' (repeatable)", collect)
    .option(
      "--env-file <file>",
      "copy variables from this file, but only numbers, booleans, and short words such as info (repeatable)",
      collect,
    )
    .option(
      "--dependency <name>",
      "a provider to mock: stripe, smtp, any other name, or name=<URL of your mock> (repeatable)",
      collect,
    )
    .option("--url <url>", "the URL of a running service (repeatable, one per replica)", several)
    .option(
      "--database <where>",
      "with --url: the service's PostgreSQL or MySQL URL. With --start: embedded, container, or a PostgreSQL URL. With either: sqlite://<path>",
    )
    .option("--output <file>", "the file to write (default: the target file that you named, or target.yaml)")
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--allow <address>", "let the sandboxed service use this host:port or file (repeatable)", collect)
    .option("--skip-database-check", "accept a service that starts without a database connection")
    .option("--skip-address-check", "start even if the service has no sandbox and may reach your real servers or files")
    .option("--ci", "write a GitHub Actions workflow, without replacing an existing target file")
    .option("--yes", "start the service and send requests without asking")
    .option("--json", "print the result as JSON");
}

/** Refuses options that contradict each other, or would have no effect. */
export function checkInitOptions(options: InitOptions): void {
  if (options.start !== undefined && options.url !== undefined)
    throw new Failure("usage", "found both --start and --url, expected one of them");
  const rival = (["start", "url", "database", "allow"] as const).find((name) => options[name] !== undefined);
  if (options.compose !== undefined && rival !== undefined)
    throw new Failure("usage", `found both --compose and --${rival}, expected one of them`);
  if (options.compose === undefined && options.service !== undefined)
    throw new Failure("usage", "found --service without --compose, expected --compose too");
  const { recordPort = "0" } = options;
  if (!/^\d{1,5}$/.test(recordPort) || Number(recordPort) > 65_535)
    throw new Failure("usage", `--record-port: found ${recordPort}, expected a port such as 3000`);
  const { recordCommand, recordVariable } = options;
  if (recordCommand?.trim() === "")
    throw new Failure("usage", "--record-command: found nothing, expected a command such as 'npm run test:api'");
  if (recordVariable !== undefined && !/^[A-Za-z_]\w*$/.test(recordVariable))
    throw new Failure(
      "usage",
      `--record-variable: found ${recordVariable || "nothing"}, expected a name such as BASE_URL`,
    );
  if (options.keyHeader !== undefined && options.keyField !== undefined)
    throw new Failure("usage", "found both --key-header and --key-field, expected one of them");
}

/** The options that a draft does not store, and that the next `init` needs again. */
export function unsavedWords({ yes, run, ci, allowHost = [], ...options }: InitOptions): readonly string[] {
  const { skipDatabaseCheck, skipAddressCheck } = options;
  const flags = { yes, run, ci, "skip-database-check": skipDatabaseCheck, "skip-address-check": skipAddressCheck };
  return [
    ...Object.entries(flags).flatMap(([name, isSet]) => (isSet ? `--${name}` : [])),
    ...allowHost.flatMap((host) => ["--allow-host", host]),
  ];
}

/** Converts `--ready-timeout` to the value of `start.readyMs`. */
export function readyMsOf({ readyTimeout }: InitOptions): number | undefined {
  if (readyTimeout === undefined) return undefined;
  const parsed = start.shape.readyMs.safeParse(msWithUnit(readyTimeout));
  if (parsed.success) return parsed.data;
  throw new Failure(
    "usage",
    `--ready-timeout: found ${readyTimeout || "nothing"}, expected a time from 100ms to 10m, such as 5m`,
  );
}

/** Parses `--database`, after expanding `${env:NAME}`. */
export function databaseOf({ database }: InitOptions, isStarted: boolean): Backend {
  if (database === undefined || database.startsWith(SQLITE)) return EMBEDDED;
  if (isStarted && (database === "embedded" || database === "container")) return { kind: database };
  const { value, secrets, mistakes } = withEnvironment(database, process.env);
  if (mistakes[0] !== undefined) throw new Failure("usage", `--database: ${mistakes[0].problem}`);
  // libpq allows a URL without a host if `?host=` names a socket. Add a host so that the URL parses.
  const url = String(value).replace(/@\/(?=.*[?&]host=)/, "@localhost/");
  keepSecret(secrets);
  const store = storeAt(url);
  if (URL.canParse(url) && (isStarted ? store?.id === "postgres" : store?.sql)) return { kind: "url", url };
  const expected = !isStarted
    ? `the ${SQL_SCHEMES} URL of the service's database`
    : "embedded, container, or a postgres:// URL";
  throw new Failure("usage", `--database: expected ${expected}`);
}
