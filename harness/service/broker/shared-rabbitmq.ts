/**
 * One RabbitMQ for all environments of a run, since its start takes seconds. Each environment has a virtual host of its
 * own there, so none takes the messages of another.
 */
import type { StageName } from "../../model/run/event.ts";
import type { Reaper } from "../process/reaper.ts";
import type { RunningServer, ServerOptions } from "../server.ts";
import { type RunningRabbitmq, startRabbitmq } from "./rabbitmq.ts";

const STAGES: readonly StageName[] = ["calm", "faulty-1", "faulty-2", "faulty-3", "faulty-4"];

export class SharedRabbitmq {
  #started: Promise<RunningRabbitmq> | null = null;

  /**
   * Starts the broker on the first call. The first caller's reaper stops it, which is safe because all environments of
   * a run end together.
   */
  async start(reaper: Reaper, logs: string, stage: StageName, options: ServerOptions): Promise<RunningServer> {
    this.#started ??= startRabbitmq(reaper, logs, { ...options, virtualHosts: STAGES });
    const { url, ended, isGiven } = await this.#started;
    return { url: isGiven ? url : `${url}/${stage}`, ended };
  }
}
