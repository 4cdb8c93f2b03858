/** Reads all target files of a matrix before the first run, so that a mistake in the last file is found at once. */
import { chosenTarget } from "../../api/target/chosen-target.ts";
import { checkHosts } from "../../api/target/hosts.ts";
import { ownTarget } from "../../api/target/named-target.ts";
import { laterPartsOf } from "../../api/target/target-parts.ts";
import type { NamedTarget } from "../named-run.ts";

/** Names that a target's folder must not take, because the matrix uses them for its own files. */
const RESERVED = ["matrix.md", "matrix.json", "writing"];

/** Each part of a target file, such as its operations or its deliveries, becomes a separate target. */
export async function matrixTargets(
  paths: readonly string[],
  allowedHosts: readonly string[],
): Promise<readonly NamedTarget[]> {
  const found: NamedTarget[] = [];
  const add = async (path: string): Promise<void> => {
    const target = await chosenTarget(path);
    checkHosts(target.file, allowedHosts);
    found.push({ name: freeName(target.file.name, [...RESERVED, ...found.map(({ name }) => name)]), path, target });
    for (const part of laterPartsOf(target)) await add(`${path}#${part}`);
  };
  for (const path of paths.length > 0 ? paths : [ownTarget()]) await add(path);
  return found;
}

/**
 * Makes a name unique, because two versions of a service often share one. Ignores case, as some file systems do, and
 * dots, as Markdown anchors do.
 */
function freeName(name: string, taken: readonly string[]): string {
  const plain = (text: string): string => text.toLowerCase().replaceAll(".", "");
  const used = new Set(taken.map(plain));
  let free = name;
  for (let number = 2; used.has(plain(free)); number += 1) free = `${name}-${number}`;
  return free;
}
