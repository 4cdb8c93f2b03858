/**
 * Whether every user of the machine can reach a path. PostgreSQL runs as another user when Idemproof runs as root.
 */
import { statSync } from "node:fs";
import { dirname } from "node:path";

export function isOpenToAll(path: string): boolean {
  if ((statSync(path).mode & 0o001) === 0) return false;
  return path === dirname(path) || isOpenToAll(dirname(path));
}
