/** What the sandbox of this machine can do for a target. */

import type { Target } from "../../model/target/target.ts";
import type { Reaper } from "../process/reaper.ts";
import type { ServerOptions } from "../server-options.ts";
import { refuseLiveKeys } from "../start/live-keys.ts";
import { problemOf, provedSandbox } from "./availability.ts";
import { isShipped, serviceDirectory } from "./copy-extent.ts";
import type { Confine } from "./proof.ts";
import { checkRisks } from "./risks.ts";
import { sayOnce } from "./say-once.ts";

const LIST = new Intl.ListFormat("en", { type: "disjunction" });
export const NO_SANDBOX = "this machine has no sandbox, so the service can reach your own databases and real providers";
/** Caches the result of `checkRisks` for all environments of a run, because it reads the whole project. */
const riskChecks = new WeakMap<Target, Promise<void>>();

type Options = Pick<ServerOptions, "skipAddressCheck" | "database">;

export interface Protection {
  /** Null if this machine has no sandbox. The project's copy is then the only protection. */
  readonly confine: Confine | null;
  /** What this machine's sandbox lacks, for the reports. */
  readonly notes: readonly string[];
}

/**
 * Checks the sandbox, and prints what it does not cover. Throws if there is no sandbox and the project mentions real
 * servers or files.
 */
export async function protectionOf(reaper: Reaper, target: Target, options: Options): Promise<Protection> {
  const proof = await provedSandbox(reaper, serviceDirectory(target));
  const problem = problemOf(proof);
  if (problem !== null && !options.skipAddressCheck && !isShipped(target)) {
    const check =
      riskChecks.get(target) ?? checkRisks(target, allowOf(target), `this machine has no sandbox (${problem})`);
    riskChecks.set(target, check);
    await check;
  }
  if (typeof proof === "string") {
    await refuseLiveKeys(target, "this machine has no sandbox");
    sayOnce(`${NO_SANDBOX}: ${proof}`);
    return { confine: null, notes: [NO_SANDBOX] };
  }
  const gaps = [
    ...(usesGivenServer(options) ? ["other databases on a server that you gave to this run"] : []),
    ...proof.gaps,
  ];
  // Mention only the gaps specific to this machine or command. UDP is never covered.
  if (gaps.length > 0) sayOnce(`the sandbox is on. It does not cover ${LIST.format(gaps)}`, gaps);
  return {
    confine: proof.confine,
    notes: problem === null ? [] : [`the sandbox of this machine is incomplete: ${problem}`],
  };
}

export function allowOf({ file: { start } }: Target): readonly string[] {
  return typeof start?.sandbox === "object" ? start.sandbox.allow : [];
}

function usesGivenServer({ database }: Options): boolean {
  const variables = ["IDEMPROOF_MYSQL_URL", "IDEMPROOF_REDIS_URL", "IDEMPROOF_AMQP_URL"];
  return database?.kind === "url" || variables.some((name) => process.env[name]);
}
