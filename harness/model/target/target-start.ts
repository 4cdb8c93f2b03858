/** `start` in a target file: how Idemproof starts the target. */
import { z } from "zod";
import { route, text } from "./schema-text.ts";
import { compose } from "./target-compose.ts";
import { sandbox } from "./target-sandbox.ts";

const environmentValue = z
  .union([z.string(), z.number(), z.boolean()])
  .transform(String)
  .meta({ title: "text, a number or a boolean" });

export const variables = z
  .record(text(/^[^=\0]+$/, "a variable's name"), environmentValue)
  .meta({ title: "a map of variables" });
const command = z.string().min(1);

const migrate = z.strictObject({
  command: command.describe("The command"),
  inputs: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .describe(
      "The files and folders that decide the result, such as migrations and a lock file. Later runs reuse the result while they are unchanged. Default: what the command has read",
    ),
});

const files = z
  .record(
    text(/^(\.?\w[\w.-]*\/)*\.?\w[\w.-]*$/, "a relative file name such as app.toml"),
    z.union([z.string(), z.strictObject({ template: z.string().min(1).describe("The file that holds the text") })]),
  )
  .meta({ title: "a map of files" });

export const start = z.strictObject({
  directory: z
    .string()
    .optional()
    .describe("The commands' working directory, relative to the target file. Default: that file's folder"),
  install: command.optional().describe("A command, such as a build, that runs once before all others"),
  built: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The file that `install` builds, such as target/app.jar. A run skips `install` while this file is newer than the sources. If the file is outdated and no command rebuilds it, the run stops",
    ),
  migrate: z
    .union([command, migrate])
    .optional()
    .describe(
      "A command that creates the schema and data once. Each environment gets a copy of the resulting stores and ${scratch}",
    ),
  cache: z
    .boolean()
    .optional()
    .describe("`false`: Idemproof keeps no migrated database, and no result of a merge base"),
  prepare: command
    .optional()
    .describe("A command that runs in each environment, after `migrate` and before the replicas"),
  seed: command
    .optional()
    .describe("A command that creates data through your API in each environment, when the replicas are ready"),
  prepareMs: z
    .int()
    .min(100)
    .max(3_600_000)
    .default(300_000)
    .describe(
      "The timeout for each of `install`, `migrate`, `prepare`, and `seed`. A command that makes progress gets more time",
    ),
  files: files
    .optional()
    .describe(
      "Config files that Idemproof writes to the folder ${files}. Map each name to its text, or to `{ template: path }`. The placeholders of `env` work here too",
    ),
  command: command
    .optional()
    .describe("The command that runs one replica in the foreground. Needed unless there is `compose`"),
  compose: compose.optional().describe("Instead of `command`: start the service and its stores from a compose file"),
  env: variables
    .default({})
    .describe(
      "The service's environment variables. In their values, Idemproof replaces ${port}, ${port.NAME}, ${sharedPort.NAME}, ${http2Port}, ${replica}, ${scratch}, ${files}, ${postgres}, its parts such as ${postgres.host}, ${mysql}, ${redis}, ${amqp}, ${dependency.NAME}, ${processor}, and ${failpoints}",
    ),
  beside: z
    .record(text(/^[a-z0-9-]+$/, "a name of lower-case letters, digits and dashes"), z.string().min(1))
    .meta({ title: "a map of commands" })
    .default({})
    .describe(
      "Other processes of the service, such as `{ worker: node worker.js }`. Idemproof starts one of each, and restarts it if it exits",
    ),
  redeploy: z
    .strictObject({ env: variables.describe("Variables added to `env` for the other version") })
    .optional()
    .describe(
      "Simulates deploying another version of the service, such as one that hashes payloads differently. Each version must recognise the keys that the other has stored",
    ),
  baseline: z
    .strictObject({
      command: command.optional().describe("The command that starts the service without idempotency"),
      env: variables.optional().describe("Variables added to `env` for the baseline"),
    })
    .optional()
    .describe("For `bench`: how to start the same service without its idempotency code"),
  replicas: z
    .int()
    .min(1)
    .max(16)
    .default(2)
    .describe("How many processes of the service run. A single one would hide races between them"),
  ready: route
    .optional()
    .describe(
      "The health check, such as `GET /health`, which must return a 2xx. A queue consumer needs none: it is ready when it starts to consume",
    ),
  readyStatus: z
    .int()
    .min(200)
    .max(499)
    .optional()
    .describe("Another status that `ready` may get, such as 404 from a service without a health check"),
  readyMs: z
    .int()
    .min(100)
    .max(600_000)
    .default(20_000)
    .describe("The timeout for a replica's start. A replica that makes progress gets more time"),
  sandbox: sandbox
    .default(true)
    .describe(
      "Keeps all commands from your own servers and data. `{ allow: [localhost:9080, ./test.db] }` adds exceptions",
    ),
  storeProxy: z
    .boolean()
    .optional()
    .describe(
      "Set `false` if Idemproof's proxy in front of your databases breaks your service. A run then cannot interleave statements, or inject faults between them",
    ),
  lines: z
    .boolean()
    .optional()
    .describe(
      "`false`: Idemproof loads no tracing code into Node.js or Python, so a failure shows no line of your source",
    ),
  toxiproxy: z
    .boolean()
    .optional()
    .describe(
      "Set `false` if Toxiproxy breaks your service. A run then injects no network faults, except lost responses in journeys",
    ),
  skipMigrations: z
    .array(z.string().min(1))
    .optional()
    .describe(
      "Paths or patterns of the migrations that you skip on purpose. Idemproof's SQL loader, `idemproof_sql`, skips them too. A run stops if `migrate` omits any other migration",
    ),
});

type Start = z.output<typeof start>;

export function migrationOf(given: Start): z.output<typeof migrate> | undefined {
  return typeof given.migrate === "string" ? { command: given.migrate } : given.migrate;
}

/**
 * Returns the contents of `start.files`. The cast is safe, because the loader has replaced each `template` with its
 * text.
 */
export function templatesOf(given: Start): Readonly<Record<string, string>> {
  return (given.files ?? {}) as Record<string, string>;
}
