/**
 * A recording may have several hosts of one project. Probes the service that `init` started, to find out which of these
 * hosts it is.
 */
import { randomUUID } from "node:crypto";
import { probeRoute, type Traffic } from "../http/traffic.ts";
import { type OwnRequests, ownRequests } from "../journeys/recordings/own-requests.ts";
import type { Recorded } from "../journeys/recordings/recorded.ts";

const HOSTS_MAX = 4;
const ROUTES_MAX = 6;

/**
 * Returns the requests to the most likely host. Chooses another host only if the service has a route of that host, and
 * no route of the first.
 */
export async function servedRequests(
  traffic: Traffic,
  all: readonly Recorded[],
  isInCode: (path: string) => boolean,
): Promise<OwnRequests> {
  const likeliest = ownRequests(all, isInCode);
  let left = all.filter((one) => one.host !== likeliest.host && one.host !== "" && isProbe(one));
  if (left.length === 0 || likeliest.host === "") return likeliest;
  const own = await statusesOf(traffic, likeliest.requests);
  if (own.some((status) => status !== 404)) return likeliest;
  // Also ignores the status of a random path, because some services check credentials before they look at the path.
  const unknown = [0, 404, 405, (await probeRoute(traffic, `/${randomUUID()}`)).status];
  for (let tries = 1; tries < HOSTS_MAX && left.length > 0; tries += 1) {
    const { host, requests } = ownRequests(left, isInCode);
    if ((await statusesOf(traffic, requests)).some((status) => !unknown.includes(status))) {
      const served = all.filter((one) => one.host === host || one.host === "");
      return { ...ownRequests(served, isInCode), host, others: all.length - served.length };
    }
    left = left.filter((one) => one.host !== host);
  }
  return likeliest;
}

function isProbe({ request }: Recorded): boolean {
  return /^(POST|PUT|PATCH)$/.test(request.method) && request.path.startsWith("/");
}

/** Probes the routes, and stops at the first one that exists. The probes have no data and no credentials. */
async function statusesOf(traffic: Traffic, requests: readonly Recorded[]): Promise<readonly number[]> {
  const lines = requests.filter(isProbe).map(({ request }) => `${request.method} ${request.path.replace(/\?.*/, "")}`);
  const statuses: number[] = [];
  for (const line of [...new Set(lines)].slice(0, ROUTES_MAX)) {
    const [method = "", path = ""] = line.split(/ (.*)/s);
    const { status } = await probeRoute(traffic, path.replaceAll(/\$?\{+[^}]*\}+|[^!-~]/g, "1"), method);
    statuses.push(status);
    if (![404, 405].includes(status)) break;
  }
  return statuses;
}
