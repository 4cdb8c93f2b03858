/**
 * Reads a partial target file for `init` to complete. It holds the settings that the user already knows, such as the
 * start command and the logins.
 */

import { stat } from "node:fs/promises";
import { isMap } from "../core/json.ts";
import { suggestion } from "../core/nearest-name.ts";
import type { KeyPlace } from "../http/samples/key-place.ts";
import type { Written } from "../http/samples/sample.ts";
import { contracts } from "../model/contracts/list.ts";
import { targetSchema } from "../model/target/target.ts";
import { valueIn } from "../target-file/file-value.ts";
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
