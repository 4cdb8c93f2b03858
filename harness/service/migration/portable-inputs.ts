/** Lets machines share a cached migration, as in CI, where a fresh checkout may have another path. */
import { withUserPaths } from "../../core/user-paths.ts";
import { isWithin } from "../sandbox/paths.ts";

/** Runs with the same value of this variable share their migrations, wherever their projects lie. */
const SCOPE_VARIABLE = "IDEMPROOF_CACHE_SCOPE";
/** The placeholder for the project's root. No real path can contain it. */
const ROOT_MARK = "\0root";

/** Returns undefined if the cache is used only on this machine. */
export function cacheScope(): string | undefined {
  return process.env[SCOPE_VARIABLE] || undefined;
}

export function withoutRoot(path: string, root: string): string {
  return isWithin(path, [root]) ? ROOT_MARK + path.slice(root.length) : withUserPaths(path);
}

export function withRoot(path: string, root: string): string {
  return path.startsWith(ROOT_MARK) ? root + path.slice(ROOT_MARK.length) : path;
}
