/** Finds the database users with which the project runs its service outside Idemproof. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { orElse } from "../../core/or-else.ts";

const ENV_FILE = /^\.env([._-][\w.-]+)?$/;
/** Tests and migrations often have a stronger user than the service. */
const OF_TESTS = /test|\bci\b/i;
const OF_MIGRATIONS = /MIGRAT|DIRECT|SHADOW|FLYWAY|LIQUIBASE/i;
const PLACEHOLDER = /^(user(name)?|)$|[$<[{]|^your/i;

/**
 * Reads the env files in `folders`, for each variable that gets the URL or the user of `store` in `env`. The result has
 * no passwords.
 */
export function projectUsersOf(
  store: string,
  env: Readonly<Record<string, unknown>>,
  folders: readonly string[],
): readonly string[] {
  const isOfStore = (value: unknown): boolean =>
    [store, `${store}.user`].some((one) => String(value).includes(`\${${one}}`));
  const names = Object.keys(env).filter((name) => isOfStore(env[name]) && !OF_MIGRATIONS.test(name));
  const values = [...new Set(folders)].flatMap(envFilesIn).flatMap((file) => names.flatMap((name) => file[name] ?? []));
  return values.map(userIn).filter((user) => !PLACEHOLDER.test(user));
}

function envFilesIn(folder: string): readonly NodeJS.Dict<string>[] {
  const names = orElse(() => readdirSync(folder), []).filter((name) => ENV_FILE.test(name) && !OF_TESTS.test(name));
  // Reads only regular files, because `.env` may be a virtual environment or a password manager's pipe.
  const textAt = (path: string): string => (statSync(path).isFile() ? readFileSync(path, "utf8") : "");
  return names.map((name) => parseEnv(orElse(() => textAt(join(folder, name)), "")) as NodeJS.Dict<string>);
}

/** Takes a URL, a connection string, or a plain name. A pooler's suffix, as in `postgres.abcd`, is left out. */
function userIn(value: string): string {
  const [, user = ""] =
    /\buser(?: ?id|name)?=([^\s;&]+)/i.exec(value) ??
    /:\/\/([^:@/]+)[^@/]*@/.exec(value) ??
    /^([\w.-]+)$/.exec(value) ??
    [];
  return user.replace(/\..*/, "");
}
