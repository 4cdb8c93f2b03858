/** The stores and providers that a service uses besides its database. Environment variables select them. */
import type { Axes } from "../axes.ts";
import type { Note } from "../tally.ts";
import { databaseOf } from "./database.ts";
import type { Database, Order, Part } from "./part.ts";

type Command = readonly string[];

export interface Outside {
  /** Sends commands to Redis. If there are several, they run in one `MULTI` transaction. */
  readonly redis?: (...commands: readonly [Command, ...Command[]]) => Promise<unknown>;
  readonly books?: Database;
  readonly folder?: string | undefined;
  readonly providerUrl?: string | undefined;
}

/** The parts of a service that are needed to write outside its database. */
export interface Writer {
  readonly axes: Axes;
  readonly outside: Outside;
  note(note: Note): void;
}

export interface Second extends Part {
  /** Runs before the key is claimed. */
  prepare?(service: Writer, order: Order): Promise<void>;
  /** Runs after the commit. Calls with the same `name` are the same write. Returns how often the store applied it. */
  finish?(service: Writer, order: Order, name: string): Promise<unknown>;
}

const REDIS_TRIES = 3;

export async function openOutside({ REDIS, BOOKS, PROVIDER, ENVIRONMENT }: NodeJS.ProcessEnv): Promise<Outside> {
  return {
    ...(REDIS && { redis: await openRedis(REDIS) }),
    ...(BOOKS && { books: databaseOf((await import("./drivers/postgres.ts")).open(BOOKS), String, () => {}) }),
    folder: ENVIRONMENT,
    providerUrl: PROVIDER,
  };
}

/** Like ioredis, this client resends a command if the connection closes before the reply. */
async function openRedis(url: string): Promise<NonNullable<Outside["redis"]>> {
  const { createClient, ErrorReply } = await import("@redis/client");
  const client = createClient({ url, socket: { reconnectStrategy: 20 } });
  await client.on("error", () => {}).connect();
  return async (...commands) => {
    for (let tries = 1; ; tries += 1) {
      try {
        if (commands.length === 1) return await client.sendCommand(commands[0]);
        const block = client.multi();
        for (const command of commands) block.addCommand([...command]);
        return await block.exec();
      } catch (error) {
        if (error instanceof ErrorReply || tries === REDIS_TRIES) throw error;
      }
    }
  };
}
