/**
 * Reads a partial target file for `init` to complete. It holds the settings that the user already knows, such as the
 * start command and the logins.
 */

import { stat } from "node:fs/promises";
import { Failure } from "../core/fail.ts";
import { isMap } from "../core/json.ts";
import { suggestion } from "../core/nearest-name.ts";
import type { KeyPlace } from "../http/samples/key-place.ts";
import type { Candidate, Written } from "../http/samples/sample.ts";
import { contracts } from "../model/contracts/list.ts";
import { targetSchema } from "../model/target/target.ts";
import { givenCandidate } from "../operations/detect/given-request.ts";
import { mapIn, valueIn } from "../target-file/file-value.ts";
import { isDottedKey } from "../target-file/schema/dotted-keys.ts";
import { failureOf, withLongContract } from "../target-file/target-file.ts";
import { fileAt, textIn } from "../target-file/text/file-text.ts";
import { YamlSource } from "../target-file/text/yaml-source.ts";

export interface PartialFile {
  readonly path: string;
  readonly text: string;
  readonly value: Written;
}

const OF_A_DOCUMENT = /(^|[{,]\s*)["']?(openapi|swagger)["']?\s*:\s*["']?\d/m;
const TARGET_KEYS = Object.keys(targetSchema.shape);
const MAPS = ["start", "callers", "operations", "journeys", "contract"];

/** Returns null if the argument names something else, such as an OpenAPI document. */
export async function partialAt(word: string): Promise<PartialFile | null> {
  const facts = await stat(word).catch(() => null);
  // Ignores read errors. The OpenAPI reader later reports a file that is too large or has another encoding.
  const path = facts === null ? null : await fileAt(word).catch(() => null);
  const text = path === null ? null : await textIn(path).catch(() => null);
  if (path === null || text === null || OF_A_DOCUMENT.test(text)) return null;
  const source = new YamlSource(text);
  if (source.problems.length > 0) throw failureOf(path, source.problems);
  const value = withLongContract(source.value ?? {});
  if (!isMap(value) || (source.value !== null && !TARGET_KEYS.some((name) => name in value))) return null;
  const problems = Object.entries(value).flatMap(([name, one]) => {
    const problem =
      !TARGET_KEYS.includes(name) && !isDottedKey(name)
        ? `found the key ${name}, expected a key of a target file${suggestion(name, TARGET_KEYS)}`
        : MAPS.includes(name) &&
          one !== null &&
          !isMap(one) &&
          `${name}: found a single value or a list, expected a map`;
    return problem ? [{ ...source.positionOf([name], true), problem }] : [];
  });
  if (problems.length > 0) throw failureOf(path, problems);
  return { path, text, value };
}

/** Where the user's file puts the idempotency key, or null if it does not say. */
export function keyPlaceOf(own: Written): KeyPlace | null {
  const profile = contracts.find(({ id }) => id !== "neutral" && id === valueIn(own, ["contract", "extends"]));
  return (valueIn(own, ["contract", "key", "placement"]) as KeyPlace | undefined) ?? profile?.key.placement ?? null;
}

/** The names of the operations that send a request. `init` does not change operations that run a command. */
export function requestNamesIn(own: Written | undefined): readonly string[] {
  return Object.keys(mapIn(own, ["operations"])).filter(
    (name) => valueIn(own, ["operations", name, "command"]) === undefined,
  );
}

export function commandNamesIn(own: Written | undefined): readonly string[] {
  return Object.keys(mapIn(own, ["operations"])).filter((name) => !requestNamesIn(own).includes(name));
}

export function ownCandidates({ path: file, value }: PartialFile, key: KeyPlace | null): readonly Candidate[] {
  return requestNamesIn(value).map((name) => {
    const own = mapIn(value, ["operations", name]);
    const { method = "POST", path, form, body = form ?? "", ...rest } = mapIn(own, ["request"]);
    const unknown = Object.keys(rest).find((one) => one !== "headers");
    if (typeof path !== "string" || unknown !== undefined) {
      const found = unknown === undefined ? "no path" : `the key ${unknown}`;
      const example = "{ method: POST, path: /orders, body: { amount: 5 } }";
      throw new Failure(
        "usage",
        `${file}: operations.${name}.request: found ${found}, expected a map such as ${example}`,
      );
    }
    const written = Object.entries(mapIn(own, ["request", "headers"]));
    const headers = Object.fromEntries(written.map(([header, text]) => [header.toLowerCase(), String(text)]));
    const text = typeof body === "string" ? body : JSON.stringify(body);
    const type = text.startsWith("<") ? { "content-type": "application/xml" } : {};
    const candidate = givenCandidate(
      { method: String(method), path, headers: { ...type, ...headers }, body: text },
      key,
    );
    const keyHeader = "header" in candidate.key ? candidate.key.header.toLowerCase() : "";
    const sample = {
      ...candidate.samples[0],
      headers: Object.fromEntries(Object.entries(headers).filter(([header]) => header !== keyHeader)),
      ...(form !== undefined && { isForm: true }),
      ...(isMap(own["setup"]) && { ownSetup: own["setup"] }),
    };
    return { ...candidate, name, own, samples: [sample] };
  });
}
