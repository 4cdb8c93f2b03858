/** `start.compose` in a target file: Idemproof starts the target from the team's own compose file. */
import { z } from "zod";

const name = z.string().min(1);
const paths = z.union([name, z.array(name).min(1)]).meta({ title: "a path or a list of paths" });

export const compose = z.strictObject({
  file: paths
    .optional()
    .describe("The compose file, or several to merge. Default: the files that `docker compose` finds by itself"),
  service: name.describe("The compose service to test. Each replica is one container"),
  port: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe("The API's port inside the container. Default: the only port that the service declares"),
  envFile: paths.optional().describe("The files with the variables of the compose file. Default: its `.env`"),
  profiles: z.array(name).default([]).describe("The compose profiles to activate"),
  without: z.array(name).default([]).describe("Compose services to leave out, such as a front end"),
  stores: z
    .record(name, name)
    .meta({ title: "a map of stores" })
    .default({})
    .describe(
      "Corrects the detected stores. Map a compose service to `postgres`, `mysql`, `redis`, `amqp`, `none`, or its connection URL",
    ),
  outbound: z
    .boolean()
    .default(false)
    .describe(
      "`true`: the containers can reach other machines, such as a package registry. They can then also reach your real databases",
    ),
});

export type ComposeStart = z.output<typeof compose>;
