/** The harness sends load to loopback only, unless the user allows another host by name. */
import { Failure } from "../core/fail.ts";
import type { TargetFile } from "../model/target/target.ts";

export function checkHosts(file: Pick<TargetFile, "name" | "urls" | "http2">, allowed: readonly string[]): void {
  const urls = [...(file.urls ?? []), ...(Array.isArray(file.http2) ? file.http2 : [])];
  const outside = urls
    .map((url) => new URL(url).hostname)
    .filter((host) => !isLoopback(host) && !allowed.includes(host));
  if (outside.length === 0) return;
  const hosts = [...new Set(outside)];
  throw new Failure(
    "usage",
    `${file.name} is not on this machine (${hosts.join(", ")}). It would receive bursts of duplicates and really execute its operations. If you may test it, add ${hosts.map((host) => `--allow-host ${host}`).join(" ")}`,
  );
}

function isLoopback(host: string): boolean {
  return host === "localhost" || host.endsWith(".localhost") || host === "[::1]" || /^127(\.\d+){3}$/.test(host);
}
