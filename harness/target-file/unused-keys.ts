/** Warns about keys that no part of the file uses, because such a key would look like a check that passes. */
import { isMap } from "../core/json.ts";
import { mapIn } from "./file-value.ts";
import type { Part } from "./parts.ts";

interface Use {
  readonly key: string;
  readonly parts: readonly Part[];
  /** Why the other parts do not use the key. */
  readonly why: string;
}

const KEYED: readonly Part[] = ["operations", "deliveries"];
const DESCRIBED: readonly Part[] = [...KEYED, "related"];

const USES: readonly Use[] = [
  { key: "contract", parts: [...KEYED, "journeys"], why: "no promise about keys is checked in a group" },
  { key: "records", parts: KEYED, why: "journeys and groups read no records of keys by a query" },
  { key: "start.redeploy", parts: KEYED, why: "journeys and groups deploy no other version" },
  { key: "load.retentionMs", parts: KEYED, why: "journeys and groups do not check the retention" },
  { key: "callers", parts: DESCRIBED, why: "a journey has the users of its test" },
  { key: "data", parts: DESCRIBED, why: "a journey has the values of its test" },
  { key: "size", parts: DESCRIBED, why: "the bursts of a journey have two requests" },
  { key: "arrival", parts: DESCRIBED, why: "a journey holds statements, and measures no arrival" },
  { key: "http2", parts: DESCRIBED, why: "a journey sends HTTP/1.1" },
  { key: "explore", parts: DESCRIBED, why: "`explore` does not cover journeys" },
];

/** `parts` lists the parts that the file has. */
export function unusedKeyWarnings(written: unknown, parts: readonly Part[]): readonly string[] {
  const has = (key: string): boolean =>
    key.split(".").reduce((value, name) => (isMap(value) ? value[name] : undefined), written) !== undefined;
  const ofMocks = Object.keys(mapIn(written, ["dependencies"])).map((name) => ({
    key: `dependencies.${name}.webhook`,
    parts: DESCRIBED,
    why: "the mock sends no webhooks in a journey: only those that your test sends are tested",
  }));
  return [...USES, ...ofMocks]
    .filter((use) => has(use.key) && !use.parts.some((part) => parts.includes(part)))
    .map(({ key, why }) => `\`${key}\` has no effect, because ${why}. Remove it, or add \`operations\``);
}
