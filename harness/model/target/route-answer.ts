/** The owner's answer for a route, such as `once`, `once per user, code`, or `allowed`. */

export const ROUTE_ANSWERS = ["once", "allowed", "untested"] as const;
export type RouteAnswer = (typeof ROUTE_ANSWERS)[number];

/** What an answer says beyond `once`. */
export interface Scope {
  /** Requests that agree in these parts book once. */
  readonly parts?: readonly string[];
  /** The column that the bookings on one object must not exceed. */
  readonly upTo?: string;
}

export const SCOPED_ANSWER = /^[Oo]nce +(per|up +to) +[^ ,].*$/;
export const SCOPED_EXAMPLES = ["once per :id", "once up to orders.total"];

/** An answer with a scope also means `once`. With `job`, a later repeat may run again, unless it has a key. */
export function plainAnswerOf(answer: string | undefined): RouteAnswer | undefined {
  if (scopeOf(answer)?.parts?.includes("job")) return undefined;
  return scopeOf(answer) ? "once" : ROUTE_ANSWERS.find((one) => one === answer);
}

export function scopeOf(answer: string | undefined): Scope | undefined {
  const [, word, rest] = /^once\s+(per|up\s+to)\s+([^\s,].*)$/i.exec(answer?.trim() ?? "") ?? [];
  if (rest === undefined) return undefined;
  const names = rest.split(/[\s,+`]+/).filter((one) => one !== "" && one !== "and");
  return word?.toLowerCase() === "per" ? { parts: names } : { upTo: names.join(" ") };
}

export function isSameScope(one: Scope | undefined, other: Scope | undefined): boolean {
  const textOf = ({ parts = [], upTo }: Scope = {}): string =>
    `${parts.map((part) => part.replace(/^[:{].*/, ":id")).sort()} ${upTo}`;
  return textOf(one) === textOf(other);
}
