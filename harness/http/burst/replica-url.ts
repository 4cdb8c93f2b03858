/**
 * Returns a replica's URL. The index wraps around, because an already running target may have fewer URLs than the plan
 * has replicas.
 */
export function urlOf(urls: readonly URL[], replica: number): URL {
  const url = urls[replica % Math.max(urls.length, 1)];
  if (url === undefined) throw new Error("the burst has no URL");
  return url;
}
