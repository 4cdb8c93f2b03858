/**
 * Decides whether the address in a curl command or a URL refers to a running service, or to the project in this folder.
 */

import { checkHosts } from "../../api/target/hosts.ts";
import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { accepts } from "../../service/network/port.ts";
import { isLoopback } from "../../service/sandbox/policy.ts";
import type { InitOptions } from "../options.ts";
import { projectsIn } from "../project/project.ts";

/**
 * Whether there is no address, or a local one at which nothing listens. That comes from a README, and names no running
 * service.
 */
export async function isVacant(origin: string | undefined): Promise<boolean> {
  if (origin === undefined) return true;
  const { hostname, port, protocol } = new URL(origin);
  const host = hostname.replaceAll(/[[\]]/g, "");
  if (!isLoopback(host)) return false;
  const number = Number(port || (protocol === "https:" ? 443 : 80));
  const hosts = host.endsWith("localhost") ? ["127.0.0.1", "::1"] : [host];
  return !(await Promise.all(hosts.map((one) => accepts(number, one)))).includes(true);
}

/**
 * Throws early for a remote host that is not allowed. If this folder has a project, the message also says how to test
 * that.
 */
export function checkOrigin(name: string, origin: string, line: string, { allowHost = [] }: InitOptions): void {
  try {
    checkHosts({ name, urls: [origin] }, allowHost);
  } catch (error) {
    if (!(error instanceof Failure) || projectsIn(".").length === 0) throw error;
    const offer = `To start the project in this folder instead, give no address: --request ${shellWord(line)} --body '<its body>'`;
    throw new Failure(error.code, `${error.message}\n  ${offer}`);
  }
}

/**
 * Adds advice to a failure at `origin`, the address of a curl command. The program that listens there may not be this
 * folder's project.
 */
export function withOtherProgram(error: unknown, origin: string): unknown {
  const isLocal = isLoopback(new URL(origin).hostname.replaceAll(/[[\]]/g, ""));
  if (error instanceof Failure && isLocal && error.code === "target-lost") {
    const way = "init found no project that it can start in this folder. Start the service, or add --start '<command>'";
    return projectsIn(".").length > 0 ? error : new Failure(error.code, `${error.message}\n  ${way}`, { cause: error });
  }
  if (!(error instanceof Failure) || (error.refusal?.status ?? 0) < 300) return error;
  if (!isLocal || projectsIn(".").length === 0) return error;
  const advice = [
    `init did not start this project, because a program listens at ${origin} already. That may be another program.`,
    "To let init start the project, repeat the command with a port at which nothing listens",
  ];
  return new Failure(error.code, [error.message, ...advice].join("\n  "), { cause: error });
}
