/** `--route`: narrows the parts of a target file. */
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { namesRoute, noSuchRoute } from "../../model/run/route-choice.ts";
import type { TargetPart, TargetParts } from "./target-parts.ts";

export function routeTexts(given: string | readonly string[] = []): readonly string[] | undefined {
  const texts = [given].flat();
  if (texts.some((text) => text.trim() === ""))
    throw new Failure("usage", '--route: found an empty text, expected a route such as "POST /orders"');
  return texts.length === 0 ? undefined : texts;
}

/**
 * The `--route` values that match no operation in the target file. They may match a journey's route, which is known
 * only after recording.
 */
export function textsForJourneys(parts: TargetParts, texts: readonly string[]): readonly string[] {
  return texts.filter((text) => parts.every((part) => namedIn(part, [text]).length === 0));
}

export function partsWithRoutes(parts: TargetParts, texts: readonly string[] | undefined): TargetParts {
  if (texts === undefined) return parts;
  const [open] = textsForJourneys(parts, texts);
  const hasJourneys = parts.some(({ target }) => target.file.journeys);
  const [first, ...others] = parts.flatMap((part) =>
    part.target.file.journeys && open ? part : narrowed(part, texts),
  );
  if (first === undefined || (open !== undefined && !hasJourneys))
    throw new Failure(
      "usage",
      noSuchRoute(
        open ?? "",
        parts.flatMap(routesIn).map(({ route }) => route),
      ),
    );
  if (hasJourneys && open === undefined)
    warn(
      "--route names an operation of the file, so no journey runs. For those, add #journeys to the path of the file",
    );
  return [first, ...others];
}

/**
 * Keeps only the operations that `--route` selects. A part with groups is kept or dropped as a whole, because a group
 * needs all its requests.
 */
function narrowed(part: TargetPart, texts: readonly string[]): TargetPart | [] {
  const { target } = part;
  const names = namedIn(part, texts);
  if (names.length === 0) return [];
  if (target.isRelated) return part;
  const only = <One>(all: Readonly<Record<string, One>>) =>
    Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name)));
  const { operations, deliveries } = target.file;
  const file = { ...target.file, operations: only(operations), ...(deliveries && { deliveries: only(deliveries) }) };
  return { ...part, target: { ...target, file } };
}

function namedIn(part: TargetPart, texts: readonly string[]): readonly string[] {
  return routesIn(part).flatMap(({ name, route }) =>
    texts.some((text) => text === name || namesRoute(text, route)) ? name : [],
  );
}

function routesIn({ target }: TargetPart) {
  return Object.entries(target.file.operations).map(([name, { request }]) => ({
    name,
    route: `${request.method} ${request.path}`,
  }));
}
