/** How the servers of an environment are started. */
import type { StageName } from "../model/run/event.ts";
import type { Backends } from "./backend.ts";
import type { SharedRabbitmq } from "./broker/shared-rabbitmq.ts";
import type { ClusterTemplate } from "./databases/cluster-template.ts";

export interface ServerOptions extends Partial<Backends> {
  readonly stage: StageName;
  /** Some scenario injects faults into links, so the connections must lead through Toxiproxy. */
  readonly usesLinks: boolean;
  /** Some scenario holds statements, so each replica reaches PostgreSQL through a store proxy. */
  readonly usesStoreProxy?: boolean;
  /** For `bench` and `load`: the database keeps what it commits, as in production, and counts statements. */
  readonly isBench?: boolean;
  /** The server has a change stream, which shows the rows that a request wrote. */
  readonly showsChanges?: boolean;
  /** For `load`: the mocks of dependencies get a thread of their own, so that they do not delay the generator. */
  readonly isLoad?: boolean;
  /** Any response counts as ready, because the service's readiness path is not known yet. */
  readonly takesAnyResponse?: boolean;
  /** For `init`: the start fails as soon as a replica is seen to listen on another port than its own, or a command of `start.beside` keeps failing. */
  readonly endsAtOtherPort?: boolean;
  /** Shared by the environments of one run. */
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
