/** How the servers of an environment are started. */
import type { StageName } from "../model/run/event.ts";
import type { Backends } from "./backend.ts";
import type { SharedRabbitmq } from "./broker/shared-rabbitmq.ts";
import type { ClusterTemplate } from "./databases/cluster-template.ts";

export interface ServerOptions extends Partial<Backends> {
  readonly stage: StageName;
  /** True if a scenario injects network faults, so that connections must go through Toxiproxy. */
  readonly usesLinks: boolean;
  /** True if a scenario pauses statements, so that each replica must reach its database through a store proxy. */
  readonly usesStoreProxy?: boolean;
  /** Set by `bench` and `load`. The database then commits durably, as in production, and counts statements. */
  readonly isBench?: boolean;
  /** If true, the database starts with a change stream, which shows the rows that each request wrote. */
  readonly showsChanges?: boolean;
  /** Set by `load`. The mocks then run in their own thread, so that they do not slow the load generator. */
  readonly isLoad?: boolean;
  /** Any response counts as ready, because the service's readiness path is not known yet. */
  readonly takesAnyResponse?: boolean;
  /**
   * Set by `init`. The start then fails as soon as a replica listens on the wrong port, or a worker in `start.beside`
   * keeps failing.
   */
  readonly endsAtOtherPort?: boolean;
  /** The cache of an initialised database folder. All environments of a run share it, and also `rabbitmq`. */
  readonly template?: ClusterTemplate;
  readonly rabbitmq?: SharedRabbitmq;
  /** The folder for the logs of all processes. */
  readonly logs: string;
  readonly secrets: readonly string[];
  readonly signal: AbortSignal;
  /** Aborted when the run is over, to cancel a download or build of Toxiproxy. */
  readonly over?: AbortSignal;
  /** Called with what Idemproof waits for, for the progress line. */
  readonly onStep: (step: string) => void;
}
