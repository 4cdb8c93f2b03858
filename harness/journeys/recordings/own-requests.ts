/** Selects the recorded requests that go to the service's host. Drops static assets and CORS preflight requests. */

import { Failure } from "../../core/fail.ts";
import { isWrite } from "../../http/actions/request/routes.ts";
import { isKeyHeader } from "../../http/samples/key-place.ts";
import { ranked } from "../../http/samples/sample.ts";
import type { Recorded } from "./recorded.ts";

const ASSET_PATH = /\.(m?[jt]sx?|vue|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|otf|mp[34]|wasm|webmanifest)$/i;
const ASSET_TYPE = /^(image|font|audio|video)\/|css|javascript|event-stream/i;

/** `isInCode` says whether the project's code has a path. `chosen` is the host that the user named. */
export function ownRequests(
  all: readonly Recorded[],
  isInCode: (path: string) => boolean,
  chosen?: string,
): readonly Recorded[] {
  const hosts = [...new Set(all.map(({ host }) => host))];
  const writesTo = (host: string) => all.filter((one) => one.host === host && isWrite(one.request));
  const scores = new Map(hosts.map((host) => [host, scoreOf(host, writesTo(host), isInCode)]));
  const wanted = chosen
    ?.toLowerCase()
    .replace(/^\w+:\/\/|\/.*/g, "")
    .replace("127.0.0.1", "localhost");
  const named = hosts.filter((host) => wanted === undefined || [host, host.replace(/:\d+$/, "")].includes(wanted));
  // Requests without a host always belong to the service. If there are any, another host needs more evidence than its
  // number of requests.
  const [host] = ranked(named, (one) => (one === "" ? -1 : -(scores.get(one) ?? 0)));
  if (host === undefined)
    throw new Failure("usage", `--recorded-host: found no request to ${chosen}, expected one of ${hosts.join(", ")}`);
  const own = all.filter((one) => one.host === host || one.host === "");
  return withoutRepeatedReads(own.filter(isWorthSending));
}

/**
 * How likely the host is the service. The number of paths counts least, because analytics may get more requests than
 * the service.
 */
function scoreOf(host: string, writes: readonly Recorded[], isInCode: (path: string) => boolean): number {
  const paths = new Set(writes.map(({ request }) => request.path.replace(/\?.*/, "")));
  const known = [...paths].filter(isInCode).length;
  const hasKey = writes.some(({ request }) => Object.keys(request.headers).some(isKeyHeader));
  const isLocal = writes.length > 0 && /^(localhost\b|\{\{)/.test(host);
  return 8 * known + 4 * Number(isLocal) + 2 * Number(hasKey) + paths.size / (paths.size + 1);
}

function isWorthSending({ request: { method, path }, reply }: Recorded): boolean {
  if (method !== "GET") return /^(POST|PUT|PATCH|DELETE)$/.test(method);
  const isAsset = ASSET_PATH.test(path.replace(/\?.*/, "")) || ASSET_TYPE.test(reply?.headers["content-type"] ?? "");
  return !isAsset && reply?.status !== 101 && (reply?.status ?? 0) < 400;
}

/** Drops repeated reads, because a page that polls gets nothing new until the next write. */
function withoutRepeatedReads(requests: readonly Recorded[]): readonly Recorded[] {
  const read = new Set<string>();
  return requests.filter(({ request }) => {
    if (request.method !== "GET") read.clear();
    return request.method !== "GET" || read.size < read.add(request.path).size;
  });
}
