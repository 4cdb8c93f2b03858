/** The promises of a contract, field by field, as a target file would write them. */
import { stringify } from "yaml";
import { isMap } from "../../core/json.ts";
import type { Contract } from "../../model/target/contract.ts";

export type Promises = Omit<Contract, "id" | "title" | "source" | "asOf">;

export function promisesOf({ id: _, title: __, source: ___, asOf: ____, ...promises }: Contract): Promises {
  return promises;
}

/** Formats each field of the contract as an aligned line, such as `inFlight.answers [409]`. */
export function promiseLines(promises: Promises): readonly string[] {
  const fields = promiseFields(promises);
  const width = Math.max(...fields.map(([name]) => name.length));
  return fields.map(([name, value]) => `${name.padEnd(width)}  ${value}`);
}

/** Flattens the contract into pairs of name and value, such as `inFlight.answers` and `[409]`. */
export function promiseFields(promises: Promises): readonly (readonly [string, string])[] {
  return Object.entries(promises).flatMap(([name, value]): readonly [string, string][] =>
    GROUPS.has(name) && isMap(value)
      ? Object.entries(value).map(([inner, one]) => [`${name}.${inner}`, inYaml(one)])
      : [[name, inYaml(value)]],
  );
}

const GROUPS: ReadonlySet<string> = new Set([
  "key",
  "scope",
  "replay",
  "inFlight",
  "stored",
] satisfies (keyof Promises)[]);

function inYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((one) => inYaml(respondAlone(one))).join(", ")}]`;
  return stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trimEnd();
}

/** Shortens `{ status: 409 }` to `409`. Returns any other value unchanged. */
function respondAlone(value: unknown): unknown {
  return isMap(value) && Object.keys(value).join() === "status" ? value["status"] : value;
}
