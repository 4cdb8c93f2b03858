/** The sandbox of `start.install`. A build may download, and replace what it has built. It may not change any data. */

import type { Target } from "../../model/target/target.ts";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import type { Reaper } from "../process/reaper.ts";
import type { ServerOptions } from "../server-options.ts";
import { noteBlock } from "./blocks.ts";
import { extentOf } from "./copy-extent.ts";
import { configuredHosts } from "./live-stores.ts";
import { policyOf } from "./policy.ts";
import type { ProjectCopy } from "./project-copy.ts";
import { allowOf, protectionOf } from "./protection.ts";
import { activeVenv } from "./python-environments.ts";
import { registriesOf } from "./registries.ts";
import type { Sandbox } from "./sandbox.ts";
import { filesBesideCopy, filesInPlace, filesOfBuild } from "./user-files.ts";

/** Its key can come from anywhere, and a call with it moves money. */
const STRIPE = "api.stripe.com";

/**
 * The build runs in the user's folder, so that the next run can reuse its downloads, or else in `copy`. Give it a
 * reaper of its own, because a reaper combines the policies of its processes. Returns null if this machine has no
 * sandbox.
 */
export async function buildSandbox(
  reaper: Reaper,
  target: Target,
  options: Pick<ServerOptions, "skipAddressCheck" | "database">,
  copy: ProjectCopy | null = null,
): Promise<Pick<Sandbox, "confine" | "copy"> | null> {
  const { confine } = await protectionOf(reaper, target, options);
  if (confine === null) return null;
  reaper.onBlock = (block) => noteBlock(target, block, "build");
  const { directory, root, copied } = copy ?? extentOf(target);
  const { start, dependencies = {} } = target.file;
  const venv = await activeVenv(JSON.stringify(start), directory);
  const providers = Object.values(dependencies).flatMap(({ host }) => host ?? []);
  const downloads = { except: [...new Set([...[directory, root].flatMap(configuredHosts), ...providers, STRIPE])] };
  const files = copy ? filesBesideCopy(copy) : filesInPlace(copied);
  const userFiles = filesOfBuild(files, { ...process.env, ...start?.env, ...(venv && { VIRTUAL_ENV: venv }) });
  // A build in a copy must not reach the user's own build through an allowed folder.
  const allow = copy
    ? [...allowOf(target).filter((one) => allowedBy(one)?.kind === "address"), copy.base]
    : allowOf(target);
  return {
    copy,
    confine: (command) => {
      const registries = registriesOf([directory, root], command.args.join(" "), command.env);
      const policy = policyOf({}, [...allow, ...registries], directory);
      return confine(command, { ...policy, userFiles, downloads, isOnline: start?.sandbox === false });
    },
  };
}
