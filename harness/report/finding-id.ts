/** Names a cause by what stays the same between runs. Seeds, values, and line numbers are no part of its id. */
import { shortHash } from "../core/short-hash.ts";
import type { Report, ReportedViolation } from "./report.ts";

interface Cause {
  readonly lead: ReportedViolation;
  readonly others: readonly ReportedViolation[];
  readonly isKnown: boolean;
}

/** Causes with equal names get a suffix, such as `-2`. A known one keeps the plain id. */
export function withIds<One extends Cause>({ target, recipe }: Report, causes: readonly One[]) {
  // The name of a target at a URL has a port, which may change.
  const scope = recipe?.source.kind === "direct" ? "" : target;
  const named = causes.map((cause) => ({ cause, name: nameOf(cause) }));
  const knownFirst = named.toSorted((one, other) => Number(other.cause.isKnown) - Number(one.cause.isKnown));
  return named.map((one) => {
    const twins = knownFirst.filter(({ name }) => name === one.name).indexOf(one);
    const id = shortHash(`${scope} ${one.name}`);
    return { ...one.cause, id: twins === 0 ? id : `${id}-${twins + 1}` };
  });
}

/** Takes the first name in the alphabet, because the order of trials decides which violation leads. */
function nameOf({ lead, others }: Cause): string {
  const { route, advice } = lead;
  if (route?.atFault?.isShared) return route.atFault.text;
  const alike = others.filter((one) => route && one.route && one.advice?.id === advice?.id);
  return [lead, ...alike].map(nameOfViolation).sort()[0] ?? "";
}

function nameOfViolation({
  route,
  advice,
  rule,
  invariant,
  trigger,
  operation,
  isOfJourney,
}: ReportedViolation): string {
  if (rule) return `rule ${rule.name}`;
  if (route === undefined) return `${isOfJourney ? operation : ""} ${advice?.id ?? [invariant, trigger]}`;
  const { atFault, name, disturbance, places } = route;
  return `${atFault?.route ?? name} ${advice?.id ?? disturbance} ${atFault?.text ?? places[0]}`;
}
