/**
 * Changes each field that affects the outcome, one at a time. A fingerprint that omits a field causes a wrong response.
 * So does one that rounds numbers, ignores case, or reads only the start of a text. To find these, the scenario also
 * sends a few values that are similar to the plain one. The target may refuse them as invalid.
 */

import type { AttemptPlan, Endpoint, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { endpointNeed } from "../harness/operations/plan/need.ts";
import { isQuick, repeatsOf } from "../harness/operations/plan/quick-run.ts";

/**
 * The variations that a target may treat as equal to the original value. Sending each with its own key shows whether it
 * does.
 */
const MAY_BE_EQUAL = ["fraction", "case", "accent", "space-after", "space-inside", "longer"];

export default {
  id: "each-field-changed",
  title: "One payload field changes at a time",
  requirement: "A request that reuses a key and changes one field that affects the outcome is refused",
  exercises: ["every-outcome-field-is-fingerprinted", "original-survives-rejection"],
  isBackground: true,
  needs: [
    endpointNeed(
      "`operations.*.outcome` or `operations.*.different`",
      ({ fields, pairs }) => fields.length + pairs > 0,
      "the target file names no outcome fields that could be changed",
      "no-outcome",
    ),
  ],

  plan(context) {
    const { endpoints, callers } = context;
    const samples = repeatsOf(context);
    const changeable = endpoints.filter(({ fields, pairs }) => fields.length + pairs > 0);
    return [
      ...changeable.flatMap((endpoint) =>
        times(samples, (sample) => [
          ...endpoint.fields.map((field, index) => ({
            do: "send" as const,
            attempts: changedAlone(endpoint, callers[0], `${endpoint.name}-${sample}-field-${index + 1}`, field),
          })),
          ...times(endpoint.pairs, (number) => ({
            do: "send" as const,
            attempts: pairOf(endpoint, callers[0], `${endpoint.name}-${sample}-pair-${number}`, number - 1),
          })),
        ]).flat(),
      ),
      ...changeable.slice(0, isQuick(context) ? 1 : undefined).flatMap((endpoint) => variedSteps(endpoint, callers[0])),
    ];
  },
} satisfies Scenario;

function changedAlone({ name: endpoint }: Endpoint, caller: string, operation: string, field: string): AttemptPlan[] {
  const first: AttemptPlan = { operation, endpoint, caller };
  return [first, { ...first, payload: { kind: "changed", field } }, first];
}

function pairOf({ name: endpoint }: Endpoint, caller: string, operation: string, index: number): AttemptPlan[] {
  const first: AttemptPlan = { operation, endpoint, caller, payload: { kind: "pair", index, side: "first" } };
  return [first, { ...first, payload: { kind: "pair", index, side: "second" } }, first];
}

/** For each field, sends each value with its own key, and then all values with the key of the plain request. */
function variedSteps({ name: endpoint, variations }: Endpoint, caller: string): readonly Step[] {
  return variations.flatMap(({ field, names }, index): readonly Step[] => {
    const operation = `${endpoint}-varied-${index + 1}`;
    const first: AttemptPlan = { operation, endpoint, caller };
    const varied = (variation: (typeof names)[number]): AttemptPlan => ({
      ...first,
      payload: { kind: "changed", field, variation },
    });
    const alone = names
      .filter((name) => MAY_BE_EQUAL.includes(name))
      .map((name) => ({ ...varied(name), operation: `${operation}-${name}` }));
    const ofPlain = names.filter((name) => !/long/.test(name)).map(varied);
    const ofLong = [varied("long"), varied("longer")].map((one) => ({ ...one, operation: `${operation}-long` }));
    return [
      ...(alone.length > 0 ? [{ do: "send", attempts: alone } as const] : []),
      { do: "send", attempts: [first, ...ofPlain, first] },
      ...(names.includes("longer") ? [{ do: "send", attempts: [...ofLong, ...ofLong.slice(0, 1)] } as const] : []),
    ];
  });
}
