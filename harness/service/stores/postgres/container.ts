/**
 * PostgreSQL in a container that the run starts itself. The engine may publish its port on more than loopback, so each
 * run has a new password.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { startContainer } from "../../containers/container.ts";
import type { Reaper } from "../../process/reaper.ts";
import type { ServerOptions } from "../../server.ts";
import type { PostgresServer } from "./postgres-server.ts";
import { argumentsFor, type Settings } from "./settings.ts";

const IMAGE = "postgres:18-alpine";
const IMAGE_VARIABLE = "IDEMPROOF_POSTGRES_IMAGE";

export async function postgresInContainer(
  settings: Settings,
  reaper: Reaper,
  logs: string,
  { secrets, signal }: ServerOptions,
): Promise<PostgresServer> {
  const password = randomBytes(16).toString("hex");
  const server = {
    image: process.env[IMAGE_VARIABLE] || IMAGE,
    imageVariable: IMAGE_VARIABLE,
    environment: { POSTGRES_DB: "idemproof", POSTGRES_USER: "postgres", POSTGRES_PASSWORD: password },
    command: ["postgres", ...argumentsFor(settings)],
    port: 5432,
    // Check over TCP, because the image first prepares its data with a server that listens only on a Unix socket.
    readyCommand: "pg_isready --host=127.0.0.1 --username=postgres --dbname=idemproof",
  };
  const { host, port } = await startContainer(reaper, logs, server, {
    option: "--database",
    log: join(logs, "postgres.log"),
    secrets: [...secrets, password],
    signal,
  });
  return { url: `postgres://postgres:${password}@${host}:${port}/idemproof`, mayBeKilled: false, ended: () => null };
}
