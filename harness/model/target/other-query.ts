/** Adds the `query` of an operation to its path. */

/** A parameter replaces one of the same name, because a service may read only the first of two values. */
export function withQuery(path: string, query: string): string {
  if (query === "") return path;
  const [route, own = ""] = path.split(/\?(.*)/s);
  const added = new URLSearchParams(query);
  const kept = own.split("&").filter((part) => [...new URLSearchParams(part).keys()].some((name) => !added.has(name)));
  return `${route}?${[...kept, query].join("&")}`;
}
