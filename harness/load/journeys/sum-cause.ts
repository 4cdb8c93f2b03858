/** Names the routes and a key behind the wrong sums of a journey's load. */

import { shellWord } from "../../core/shell-word.ts";
import { redacted } from "../../model/target/secrets.ts";
import { type JourneyStep, routesOf } from "./journey.ts";
import type { Sighting, Sign } from "./key-evidence.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";
import type { SumFinding } from "./sum-findings.ts";

export function causeOf(
  found: readonly SumFinding[],
  sightings: readonly Sighting[],
  { reader, stage }: ReadyJourneys,
) {
  const again = found.flatMap(({ steps, site }) =>
    steps.filter((one) => one.isOnce && one.repeat?.adds.has(site.name)),
  );
  const twice = sightings.filter(({ sign }) => sign === "twice");
  const proved = [...again, ...twice.map(({ step }) => step)];
  const suspects = suspectsOf(found, proved);
  const routes = routesOf([...proved, ...suspects]);
  const [sure, maybe] = [routesOf(proved), routesOf(suspects)];
  // Extra calls alone mean new provider keys: a mock executes each key once, and a request that ran again would have
  // added rows too.
  const hasNewKeys = found.every(
    ({ site, harm }) => site.kind === "calls" && harm === "twice" && !reader.keyless.has(site.name),
  );
  const seen = (wanted: Sign) => sightings.find(({ sign, step }) => sign === wanted && routes.includes(step.route));
  const example = twice[0] ?? seen("retried") ?? seen("repeated");
  const key = example ? redacted(example.key, stage.secrets) : null;
  const flag = routes.length === 1 ? `, and add --route ${shellWord(routes.join())}` : "";
  const sentences = [
    sure.length > 0 && `A repeat of ${sure.join(" and of ")} runs again`,
    (maybe.length > 0 || sure.length === 0) &&
      `That is ${sure.length > 0 ? "also " : ""}the work of ${maybe.join(" or ") || "a job"}`,
    example?.sign === "twice" &&
      `The key ${key} got two different results${example.field ? `, one with another ${example.field}` : ""}`,
    example?.sign === "retried" && `One suspect is the key ${key}, which was retried after an error`,
    example?.sign === "repeated" && `One suspect is the key ${key}, which was sent twice`,
    hasNewKeys && "Each executed call had another key, so the service repeats a call with a new key",
    `To find the steps and a repair, give the same target to \`idemproof run\`${flag}`,
  ];
  return { cause: sentences.filter(Boolean).join(". "), key };
}

/**
 * A sum identifies no request. So each wrong sum that the `proved` steps do not change has suspects: those of its steps
 * that change most of the wrong sums.
 */
function suspectsOf(found: readonly SumFinding[], proved: readonly JourneyStep[]): readonly JourneyStep[] {
  const unexplained = found.filter(({ steps }) => !steps.some((one) => proved.includes(one)));
  const sumsOf = (step: JourneyStep): number => found.filter(({ steps }) => steps.includes(step)).length;
  const alone = unexplained.flatMap(({ steps }) => (steps.length === 1 ? steps : []));
  return unexplained.flatMap(({ steps }) => {
    const known = steps.filter((one) => alone.includes(one));
    return known.length > 0 ? known : steps.filter((one) => sumsOf(one) === Math.max(...steps.map(sumsOf)));
  });
}
