/** Finds the target that a user names: by the path of its file, or by a name that `idemproof list targets` prints. */
import { readdir } from "node:fs/promises";
import { Failure } from "../../core/fail.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { isThere, shippedTargets } from "./targets.ts";

/**
 * An existing path takes precedence over a name. Text that cannot be a name is treated as a path, whose reader reports
 * any error.
 */
export async function pathOfTarget(given: string): Promise<string> {
  if (/[^\w-]/.test(given) || (await isThere(given))) return given;
  const shipped = await shippedTargets();
  const named = shipped.find(({ id }) => id === given);
  if (named !== undefined) return named.path;
  const own = (await readdir(".").catch((): string[] => [])).filter((name) => /\.ya?ml$/.test(name));
  const ids = [...own, ...shipped.map(({ id }) => id)];
  throw new Failure(
    "usage",
    `${given}: found no such file, expected a target file, a folder with a target.yaml, or a name that \`idemproof list targets\` prints${suggestion(given, ids)}`,
  );
}
