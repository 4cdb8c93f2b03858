/** Searches the code of a service for its webhook routes and the names of its idempotency keys. */

import { isKeyField, isLikelyKey } from "../../http/samples/key-place.ts";
import { ranked } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";

const KEY_NAMES_MAX = 3;

/** The paths that may receive webhooks. Paths that contain the sender's name come first. */
export function webhookPaths(files: ProjectFiles, sender: string): readonly string[] {
  const paths = routesIn(files).flatMap(({ path }) =>
    /hook|event|notif/i.test(path) && !path.includes("{") ? path : [],
  );
  return ranked([...new Set(paths)], (path) => -2 * Number(path.includes(sender)) - Number(/hook/i.test(path)));
}

export function readsKeyHeader(files: ProjectFiles): boolean {
  return files.find(/["'`](x-|HTTP_(X_)?(?=\w+_KEY))?idempoten[a-z]+(-|(?<=HTTP_\w+)_)key["'`]/i) !== undefined;
}

/** Strings in the code that may name the header or field of an idempotency key. */
export function keyNamesIn({ sources }: ProjectFiles): readonly string[] {
  const names = sources.flatMap(({ text }) => text.match(/(?<=["'`])[a-z][\w-]{4,40}(?=["'`])/gi) ?? []);
  const likely = names.filter((name) =>
    name.includes("-") ? isLikelyKey(name) && /(key|token|id|nonce)$/i.test(name) : isKeyField(name),
  );
  return [...new Set(likely)].slice(0, KEY_NAMES_MAX);
}
