/** The URL of a replica. A target that the environment does not start may have fewer URLs than a plan has replicas. */
export function urlOf(urls: readonly URL[], replica: number): URL {
  const url = urls[replica % Math.max(urls.length, 1)];
  if (url === undefined) throw new Error("the burst has no URL");
  return url;
}
