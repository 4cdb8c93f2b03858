/** Idemproof sends load to loopback only, unless the user allows another host by name. */

import { Failure } from "../../core/fail.ts";
import { isLoopback } from "../../core/host.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { forwardUrl } from "../../model/target/target-dependencies.ts";

type Hosts = Pick<TargetFile, "name" | "urls" | "http2"> & Partial<Pick<TargetFile, "callers" | "dependencies">>;

export function checkHosts(file: Hosts, allowed: readonly string[]): void {
  const refuse = (urls: readonly string[], reason: (hosts: string) => string): void => {
    const all = new Set(urls.map((url) => new URL(url).hostname));
    const hosts = [...all].filter((host) => !isLoopback(host) && !allowed.includes(host));
    if (hosts.length === 0) return;
    throw new Failure(
      "usage",
      `${reason(hosts.join(", "))}, add ${hosts.map((host) => `--allow-host ${host}`).join(" ")}`,
    );
  };
  refuse(
    [...(file.urls ?? []), ...(Array.isArray(file.http2) ? file.http2 : [])],
    (hosts) =>
      `${file.name} is not on this machine (${hosts}). It would receive bursts of duplicates and really execute its operations. If you may test it`,
  );
  refuse(
    Object.values(file.callers ?? {}).flatMap(({ login }) => login?.request.url ?? []),
    (hosts) => `the login server of ${file.name} is not on this machine (${hosts}). If it may receive the credentials`,
  );
  refuse(
    Object.values(file.dependencies ?? {}).flatMap(({ forward }) => (forward ? forwardUrl(forward) : [])),
    (hosts) =>
      `a dependency of ${file.name} forwards to a server that is not on this machine (${hosts}). It would really execute every call. If you want that`,
  );
}
