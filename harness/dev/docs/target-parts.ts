/** What a target can lack: parts of its file, promises of its contract, and tools of the machine. */
import { promiseFields, promisesOf } from "../../cli/promises.ts";
import type { Endpoint } from "../../model/run/scenario.ts";
import { type Contract, contractSchema } from "../../model/target/contract.ts";
import { richTarget, type TargetFacts } from "../testing/plan-contexts.ts";
import { code } from "./markdown.ts";

export interface TargetPart {
  /** As Markdown: a key of the target file, or a few words. */
  readonly name: string;
  readonly without: (facts: TargetFacts) => TargetFacts;
}

export interface ContractPart extends TargetPart {
  /** Such as `inFlight.answers`. */
  readonly field: string;
}

const { links, callers } = richTarget;
const noToxiproxy = { lacking: "there is no Toxiproxy" };

export const TARGET_PARTS: readonly TargetPart[] = [
  { name: code("start"), without: lacking({ canPause: false, canKill: false }) },
  { name: "two replicas", without: lacking({ replicas: 1 }) },
  { name: code("start.redeploy"), without: lacking({ canRedeploy: false }) },
  { name: code("${postgres}"), without: lacking({ hasDatabase: false, links: { ...links, database: "absent" } }) },
  { name: code("${redis}"), without: lacking({ canEvict: false, canRestartStore: false, canFailOver: false }) },
  { name: code("${processor}"), without: lacking({ hasProcessor: false, links: { ...links, processor: "absent" } }) },
  { name: "two callers", without: lacking({ callers: [callers[0]] }) },
  { name: code("callers.*.also"), without: lacking({ credentials: {} }) },
  { name: "two operations", without: (facts) => ({ ...facts, endpoints: [onlyOperation(facts)] }) },
  operationPart("request.body", { hasBody: false, spellings: [], texts: [] }),
  operationPart("outcome", { fields: [], variations: [] }),
  operationPart("different", { pairs: 0 }),
  operationPart("invalid", { hasInvalid: false }),
  operationPart("query", { query: null }),
  operationPart("slow", { slowMs: null }),
  operationPart("fails", { canFail: false }),
  operationPart("large", { hasLarge: false }),
  operationPart("sign", { isSigned: false }),
  operationPart("downstream", { isDownstream: false }),
  operationPart("failpoints", { phases: [] }),
  { name: code("deliveries"), without: (facts) => withEndpoints(facts, () => ({ delivery: null })) },
  {
    name: "Toxiproxy",
    without: lacking({ links: { client: noToxiproxy, database: noToxiproxy, processor: noToxiproxy } }),
  },
  { name: "libfaketime", without: lacking({ canSkewClock: false }) },
];

export const PROMISES: readonly ContractPart[] = promiseFields(promisesOf(richTarget.contract)).flatMap(([field]) =>
  contractPart(field),
);

function lacking(missing: Partial<TargetFacts>): TargetPart["without"] {
  return (facts) => ({ ...facts, ...missing });
}

function operationPart(name: string, missing: Partial<Endpoint>): TargetPart {
  return { name: code(`operations.*.${name}`), without: (facts) => withEndpoints(facts, () => missing) };
}

export function withEndpoints(facts: TargetFacts, change: (endpoint: Endpoint) => Partial<Endpoint>): TargetFacts {
  const [first, ...others] = facts.endpoints;
  const changed = (endpoint: Endpoint): Endpoint => ({ ...endpoint, ...change(endpoint) });
  return { ...facts, endpoints: [changed(first), ...others.map(changed)] };
}

/** One operation with the phases of all, so that only their number is missing. */
function onlyOperation({ endpoints }: TargetFacts): Endpoint {
  const [first, ...others] = endpoints;
  const phases = new Set(endpoints.flatMap((endpoint) => endpoint.phases));
  return { ...first, phases: [...phases], isDownstream: others.some(({ isDownstream }) => isDownstream) };
}

/** A promise is missing where the contract leaves it undocumented, or names nothing. */
function contractPart(field: string): readonly ContractPart[] {
  const silent = ["undocumented", []].find(
    (value) => contractSchema.safeParse(changed(richTarget.contract, field, value)).success,
  );
  if (silent === undefined) return [];
  return [{ field, name: code(`contract.${field}`), without: (facts) => withPromise(facts, field, silent) }];
}

export function withPromise(facts: TargetFacts, field: string, value: unknown): TargetFacts {
  return { ...facts, contract: contractSchema.parse(changed(facts.contract, field, value)) };
}

function changed(contract: Contract, field: string, value: unknown): object {
  const [name = "", inner] = field.split(".");
  if (inner === undefined) return { ...contract, [name]: value };
  return { ...contract, [name]: { ...(contract[name as keyof Contract] as object), [inner]: value } };
}
