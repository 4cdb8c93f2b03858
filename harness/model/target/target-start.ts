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
    .describe("The folder in which the commands run, relative to this file. Default: the folder of this file"),
  install: command.optional().describe("A command that runs first, once for each run, such as a build"),
  built: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The file that `install` builds, such as target/app.jar. A run skips `install` while this file is newer than the sources. Without a build step, an older file stops the run",
    ),
  migrate: z
    .union([command, migrate])
    .optional()
    .describe("A command that fills the stores and ${scratch}. It runs once, and each environment gets a clone"),
  cache: z
    .boolean()
    .optional()
    .describe("`false`: each run migrates again, and a service that migrates at its start does so in each environment"),
  prepare: command
    .optional()
    .describe("A command that runs in each environment, after `migrate` and before the replicas"),
  seed: command
    .optional()
    .describe(
      "A command that runs in each environment when the replicas are ready. Use it to create data through the API of the first replica",
    ),
  prepareMs: z
    .int()
    .min(100)
    .max(3_600_000)
    .default(300_000)
    .describe(
      "How long each of `install`, `migrate`, `prepare`, and `seed` may take, in milliseconds. A step that makes progress gets more time",
    ),
  files: files
    .optional()
    .describe(
      "Config files: a map from names to texts, or to `{ template: path }`. They can use the same placeholders as `env`, and are written to the folder ${files}",
    ),
  command: command
    .optional()
    .describe("The command that runs one replica in the foreground. Needed unless there is `compose`"),
  compose: compose.optional().describe("Instead of `command`: start the service and its stores from a compose file"),
  env: variables
    .default({})
    .describe(
      "Environment variables. Idemproof replaces ${port}, ${port.NAME}, ${sharedPort.NAME}, ${http2Port}, ${replica}, ${scratch}, ${files}, ${postgres}, its parts such as ${postgres.host}, ${mysql}, ${redis}, ${amqp}, ${dependency.NAME}, ${processor}, and ${failpoints}",
    ),
  beside: z
    .record(text(/^[a-z0-9-]+$/, "a name of lower-case letters, digits and dashes"), z.string().min(1))
    .meta({ title: "a map of commands" })
    .default({})
    .describe(
      "Other processes of the service, such as a worker: a map from names to commands. One of each runs, and it is started again if it ends",
    ),
  redeploy: z
    .strictObject({ env: variables.describe("The variables of the other version") })
    .optional()
    .describe(
      "Variables in addition to `env` that turn a replica into another version of the service, such as one with another fingerprint algorithm. Both versions must honour each other's keys",
    ),
  baseline: z
    .strictObject({
      command: command.optional().describe("The command that starts the baseline"),
      env: variables.optional().describe("Variables in addition to `env`"),
    })
    .optional()
    .describe(
      "For `bench`: how to start the same service without its idempotency code, with another command or more variables",
    ),
  replicas: z
    .int()
    .min(1)
    .max(16)
    .default(2)
    .describe("How many processes of the service run. A single process would hide races between processes"),
  ready: route
    .optional()
    .describe(
      "A replica is ready when it responds to this request with a 2xx. A service that only takes messages from queues needs no such request, and is ready when it starts to consume",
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
    .describe(
      "How long a replica may take until it is ready, in milliseconds. A replica that makes progress gets more time",
    ),
  sandbox: sandbox
    .optional()
    .describe(
      "`true`: each command except `install` runs in a copy of the project, can connect only to the servers of its run and to its own ports, and cannot change your files. `{ allow: [localhost:9080, ./test.db] }` does the same, and also allows these addresses and paths",
    ),
  storeProxy: z
    .boolean()
    .optional()
    .describe(
      "`false` for a service that fails with the store proxy. A run then has no interleavings, and no faults between statements",
    ),
  lines: z
    .boolean()
    .optional()
    .describe(
      "`false`: Node.js and Python do not load the hook that finds lines of code. Failures are then reported without a line",
    ),
  toxiproxy: z
    .boolean()
    .optional()
    .describe(
      "`false` for a service that fails with Toxiproxy. A run then injects no network faults, except the lost response of a journey",
    ),
  skipMigrations: z
    .array(z.string().min(1))
    .optional()
    .describe(
      "The paths or patterns of migrations that `migrate` omits on purpose. `idemproof_sql` leaves them out of a folder. Any other omitted one stops the run",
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
