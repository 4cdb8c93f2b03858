/** `start` in a target file: how the lab starts the target. */
import { z } from "zod";
import { route, text } from "./schema-text.ts";

const environmentValue = z
  .union([z.string(), z.number(), z.boolean()])
  .transform(String)
  .meta({ title: "text, a number or a boolean" });

export const variables = z
  .record(text(/^[^=\0]+$/, "a variable's name"), environmentValue)
  .meta({ title: "a map of variables" });
const command = z.string().min(1);

export const start = z.strictObject({
  directory: z
    .string()
    .optional()
    .describe("The folder in which the commands run, relative to this file. Default: the folder of this file"),
  prepare: z
    .string()
    .min(1)
    .optional()
    .describe("A command that runs once before the replicas start, such as a migration"),
  prepareMs: z.int().min(100).max(3_600_000).default(300_000).describe("How long `prepare` may take, in milliseconds"),
  command: command.describe("The command that runs one replica in the foreground"),
  env: variables
    .default({})
    .describe(
      "Environment variables. The lab replaces ${port}, ${http2Port}, ${replica}, ${postgres}, ${mysql}, ${redis}, ${amqp}, ${processor}, and ${failpoints}",
    ),
  beside: z
    .record(text(/^[a-z0-9-]+$/, "a name of lower-case letters, digits and dashes"), z.string().min(1))
    .meta({ title: "a map of commands" })
    .default({})
    .describe("Other processes of the target, such as a reconciler: a map from names to commands. Each runs once"),
  redeploy: z
    .strictObject({ env: variables.describe("The variables of the other version") })
    .optional()
    .describe(
      "Variables in addition to `env` that turn a replica into another version of the target, such as one with another fingerprint algorithm. Both versions must honour each other's keys",
    ),
  baseline: z
    .strictObject({
      command: command.optional().describe("Another command"),
      env: variables.optional().describe("Variables in addition to `env`"),
    })
    .optional()
    .describe(
      "For `bench`: how to start the same service without its key layer, with another command or more variables",
    ),
  replicas: z
    .int()
    .min(1)
    .max(16)
    .default(2)
    .describe("How many processes serve the target. A single process would hide races between processes"),
  ready: route
    .optional()
    .describe(
      "A replica is ready when it answers this request with a 2xx. A target that only takes messages from queues can do without: it is ready when it consumes",
    ),
  readyMs: z
    .int()
    .min(100)
    .max(600_000)
    .default(20_000)
    .describe("How long a replica may take until it is ready, in milliseconds"),
});
