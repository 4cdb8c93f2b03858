/** A profile lists only what its publisher documents. Every other promise is `undocumented`. */
import type { Contract } from "../target/contract.ts";

/** `Names` are required, and the other members are optional. */
type AtLeast<Whole, Names extends keyof Whole> = Pick<Whole, Names> & Partial<Whole>;

interface Groups {
  readonly key: AtLeast<Contract["key"], "placement" | "format">;
  readonly scope?: Partial<Contract["scope"]>;
  readonly replay: AtLeast<Contract["replay"], "body">;
  readonly inFlight?: Partial<Contract["inFlight"]>;
  readonly stored?: Partial<Contract["stored"]>;
}

type Documented = Groups & AtLeast<Omit<Contract, keyof Groups>, "id" | "title" | "source" | "asOf">;

/** Fills in the defaults of a contract. */
export function profile(documented: Documented): Contract {
  const { id, title, source, asOf, key, scope, replay, inFlight, stored, ...promises } = documented;
  const { placement, ...keyPromises } = key;
  const { body, ...replayPromises } = replay;
  return {
    id,
    title,
    source,
    asOf,
    key: {
      placement,
      maxLength: "undocumented",
      missing: "undocumented",
      malformed: "undocumented",
      caseSensitive: "undocumented",
      ...keyPromises,
    },
    scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented", ...scope },
    fingerprint: "undocumented",
    replay: { body, statuses: [], headers: [], marker: null, ...replayPromises },
    inFlight: { answers: "undocumented", retryAfter: "optional", ...inFlight },
    mismatch: "undocumented",
    mismatchInFlight: "undocumented",
    stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented", ...stored },
    retentionMs: "undocumented",
    afterRetention: "undocumented",
    leaseMs: "undocumented",
    internalHeaders: [],
    levels: {},
    ...promises,
  };
}
