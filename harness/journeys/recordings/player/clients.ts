/** Uses cookies to distinguish the clients in a recording, such as a buyer and a seller in two browser windows. */
import { cookiesIn } from "../../../http/cookies.ts";
import type { Recorded } from "../recorded.ts";

/** Returns a client number for each request, starting at 1. A recording without cookies has a single client. */
export function clientsOf(requests: readonly Recorded[]): readonly number[] {
  if (requests.every(({ cookies }) => cookies.size === 0)) return requests.map(() => 1);
  const jars: Map<string, string>[] = [];
  let last = 0;
  return requests.map(({ cookies, reply }) => {
    const shared = jars.map((jar) => [...cookies].filter(([name, value]) => jar.get(name) === value).length);
    const most = Math.max(0, ...shared);
    const held = [...(jars[last] ?? [])].filter(([, value]) => value !== "");
    if (most > 0 && shared[last] !== most) last = shared.lastIndexOf(most);
    else if (held.length > 0 && held.every(([name]) => !cookies.has(name))) last = jars.length;
    jars[last] = new Map([...(jars[last] ?? []), ...cookiesIn(reply?.headers ?? {})]);
    return last + 1;
  });
}
