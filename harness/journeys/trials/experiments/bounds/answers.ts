/** Applies the owner's answer for a route to two of its requests: are they one operation, or two? */

import type { BoundSetting } from "../../../../model/run/effect-bound.ts";
import { BOUND_SETTINGS } from "../../../../model/run/effect-bound.ts";
import { valueFor } from "../../../../model/target/journeys.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { partsOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { settingsOf } from "../life/key-life.ts";
import { credentialsOf } from "../requests/variants.ts";

type Sent = Pick<FixedRequest, "request" | "route" | "key">;

/** The journey's own setting for this route, or for the route `name`. It overrules the answer in `routes`. */
export function answerOf(
  route: JourneyRoute,
  setting: BoundSetting | "differentRequest",
  name = route.request.route,
): string | undefined {
  return valueFor<string>(name, settingsOf(route)[setting]);
}

export function isStrict(route: JourneyRoute, kind: BoundSetting): boolean {
  return answerOf(route, kind) === BOUND_SETTINGS[kind].strict;
}

/** Whether `second` must run or be refused after `first`. Undefined if the owner has not said so. */
export function mustRun(
  route: JourneyRoute,
  kind: "afterUndo" | "whileQueued" | "otherSender" | "differentRequest",
  first: Sent,
  second: Sent,
): boolean | undefined {
  const [setting, { answer, scope }] = [answerOf(route, kind), route.request];
  if (setting !== undefined) return setting !== "ignored";
  if (!answer && !scope) return undefined;
  if (scope?.parts === undefined) return true;
  return (
    (scope.parts.includes("job") && kind !== "whileQueued") ||
    scope.parts.some((part) => valueOfPart(part, first) !== valueOfPart(part, second))
  );
}

export function agree(parts: readonly string[], one: Sent, other: Sent): boolean {
  return parts.every((part) => hasPart(one, part, parts) && valueOfPart(part, one) === valueOfPart(part, other));
}

/**
 * A field or a header of that name counts first. Any `:name` stands for the ids in the path. Undefined if the request
 * has no such part.
 */
export function valueOfPart(part: string, sent: Sent): string | undefined {
  const all = partsOf(sent.request, sent.route);
  const plain = (name: string): string =>
    name
      .toLowerCase()
      .replaceAll(".", "/")
      .replace(/^\/|[_-]/g, "");
  const named = all.filter(
    ({ place, name }) =>
      place !== "path" && [plain(part), `${plain(part)}id`].some((one) => `/${plain(name)}`.endsWith(`/${one}`)),
  );
  const exact = named.filter(({ name }) => plain(name) === plain(part));
  if (named.length > 0) return JSON.stringify((exact.length > 0 ? exact : named).map(({ value }) => value));
  if (/^[:{]|^id$/.test(part)) return sent.route.includes("/:") ? sent.request.path.split("?")[0] : undefined;
  return new Map([
    ["user", String(credentialsOf(sent))],
    ["key", sent.key],
    ["job", ""],
  ]).get(part.toLowerCase());
}

/** The part in which the requests of two customers differ. */
export function customerPartOf(one: Sent, other: Sent): string {
  const parts = partsOf(one.request, one.route).flatMap(({ name, value }) => (value === one.key ? [] : name));
  return ["user", ...parts].find((part) => valueOfPart(part, one) !== valueOfPart(part, other)) ?? "user";
}

/** Whether the request has this one of the `parts`. Without credentials, `user` can only stand alone, for all requests. */
export function hasPart(sent: Sent, part: string, parts: readonly string[]): boolean {
  const value = valueOfPart(part, sent);
  return value !== undefined && (value !== "" || part === "job" || parts.length === 1);
}

export function partNamesOf({ request, route, key }: Sent): readonly string[] {
  const names = partsOf(request, route).flatMap(({ place, name }) =>
    place === "field" ? name : place === "path" ? ":id" : [],
  );
  return [
    ...(credentialsOf({ request, key }).length > 0 ? ["user"] : []),
    ...(key === undefined ? [] : ["key"]),
    ...names,
  ];
}
