/** Applies row security in an environment of operations. A journey does that itself, when it opens its stores. */

import type { Target } from "../../model/target/target.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { withUrlParts } from "../../service/start/start-names.ts";
import { UserRights } from "../../service/stores/user-rights.ts";

export interface OpenEnvironment extends AsyncDisposable {
  readonly target: RunningTarget;
}

/** The result owns `environment`. Its URLs have a user who sees all rows, so that watchers and queries miss none. */
export async function limitedEnvironment(
  environment: OpenEnvironment,
  target: Target,
  signal: AbortSignal,
): Promise<OpenEnvironment> {
  const [running, rights] = [environment.target, new UserRights()];
  const dispose = () => rights[Symbol.asyncDispose]().then(() => environment[Symbol.asyncDispose]());
  const urls: Record<string, string> = {};
  try {
    for (const [name, url] of Object.entries(running.databases)) {
      const own = await rights.limit(name, url, { running, target, signal });
      if (own !== url) urls[name] = own;
    }
  } catch (error) {
    await dispose();
    throw error;
  }
  const limited = ({ lateLinks, ...one }: RunningTarget): RunningTarget => ({
    ...one,
    rights,
    databases: { ...one.databases, ...urls },
    names: { ...one.names, ...withUrlParts(urls) },
    ...(lateLinks && { lateLinks: { ...lateLinks, open: () => lateLinks.open().then(limited) } }),
  });
  return { target: limited(running), [Symbol.asyncDispose]: dispose };
}
