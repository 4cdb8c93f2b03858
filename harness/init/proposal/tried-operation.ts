/** The result of trying an operation against a service. */

import type { Candidate } from "../../http/samples/sample.ts";
import type { Traffic } from "../../http/traffic.ts";
import type { Client } from "../../operations/detect/client.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import type { Observation } from "../../operations/detect/promises/observation.ts";
import type { CallTap } from "../../service/mocks/call-tap.ts";
import type { Processor } from "../../service/mocks/running-processor.ts";
import type { KeyForm } from "./draft.ts";
import type { Given, ProposedOperation } from "./proposal.ts";
import type { Referenced } from "./reference.ts";

/** A running service, and the means to observe its effects. */
export interface Explored {
  /** Called if the service authenticates the caller, but accepts no request of an operation. */
  readonly onRefused?: (candidate: Candidate) => void;
  readonly given: Given;
  readonly traffic: Traffic;
  readonly database: WatchedDatabase | null;
  readonly processor: Processor | null;
  /** Lets `init` observe the service's calls to the mocks. */
  readonly tap?: CallTap | undefined;
}

export interface TriedOperation extends ProposedOperation, Referenced {
  readonly client: Client;
  readonly key: KeyForm;
  readonly isKeyGuessed?: boolean | undefined;
  readonly observations: readonly Observation[];
  /** Defects that concern no promise of the contract. */
  readonly findings: readonly string[];
  /** Why the operation needs no key although it takes one. */
  readonly needless: string | null;
  /** Null if the operation failed before this could be tested. */
  readonly isKeyRead: boolean | null;
  readonly isNamed: boolean;
}
