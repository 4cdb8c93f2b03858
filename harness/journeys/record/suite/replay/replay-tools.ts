/** What the two kinds of replay share: one on the rows of each test, and one in the order of the requests. */
import type { SuiteLinker } from "../../../../model/run/suite-requests.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { type Checkpoint, changedRows } from "../../../play/state/checkpoint.ts";
import type { NamedRequest } from "../harvest.ts";
import type { Accepted, ServiceClient } from "./service-client.ts";
import type { Signer } from "./signer.ts";

export const WRITES_NOTHING = "it writes nothing at the real service";

export interface ReplayTools {
  readonly target: RestorableTarget;
  /** The state of the stores right after the start of the service. */
  readonly start: Checkpoint;
  readonly client: ServiceClient;
  readonly signer: Signer;
  readonly linker: SuiteLinker;
  /** Shows the progress: the request with this index is next, among `count` requests. */
  readonly tell: (index: number, count: number) => void;
}

export interface Refusal {
  readonly request: NamedRequest;
  readonly reason: string;
}

export interface ReplayResult {
  /** Within a sequence, each request ran on the state that the request before it left. */
  readonly sequences: readonly (readonly Accepted[])[];
  readonly refusals: readonly Refusal[];
}

export function writtenBy({ exchange: { before, settled } }: Accepted): readonly string[] {
  return [...new Set(changedRows(before, settled).map(({ place }) => place))];
}
