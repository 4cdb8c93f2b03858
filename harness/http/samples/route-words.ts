const LOGIN = /(log-?in|sign[-_]?in|token|sessions?|auth(enticate)?|jwt\/create)\/?$/i;

/** For GraphQL, `name` is the name of the mutation. */
export function isLoginPath(path: string, name = path.replace(/\?.*/, "")): boolean {
  return LOGIN.test(name) && !/checkout|pay/i.test(path.replace(/\?.*/, ""));
}

export function segmentsOf(path: string): readonly string[] {
  return path.replace(/\?.*/, "").split("/").filter(Boolean);
}

/** Whether `path` matches `route`. The path may have an extra prefix, and any value for a `{parameter}`. */
export function endsWithRoute(path: string, route: string): boolean {
  const sent = segmentsOf(path).toReversed();
  const own = segmentsOf(route).toReversed();
  return own.length <= sent.length && own.every((part, index) => part === sent[index] || part.includes("{"));
}
