/** The same request written in other ways, as another version of the client's library might write it. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, times } from "../harness/operations/plan/attempts.ts";
import { endpointNeed } from "../harness/operations/plan/need.ts";
import { repeatsOf } from "../harness/operations/plan/quick-run.ts";

export default {
  id: "equal-spellings",
  title: "The same request, serialized differently",
  requirement:
    "A retry with different whitespace, field order, or notation of the same values counts as the same request",
  exercises: ["equal-requests-replay", "at-most-one-effect"],
  isBackground: true,
  needs: [
    endpointNeed(
      "`operations.*.equal`, or a `contract.fingerprint` that is canonical or undocumented",
      ({ spellings }) => spellings.length > 0,
      "the target file and the contract name no second way to serialize a request",
      "no-spelling",
    ),
  ],

  plan(context) {
    const { endpoints } = context;
    const spelled = endpoints.filter(({ spellings }) => spellings.length > 0);
    return spelled.flatMap(({ name: endpoint, spellings }) =>
      times(repeatsOf(context), (sample) => {
        const first = attemptAt(context, endpoint, `${endpoint}-${sample}`);
        const again = spellings.map(
          (spelling): AttemptPlan => ({ ...first, payload: { kind: "spelling", ...spelling } }),
        );
        return { do: "send" as const, attempts: [first, ...again, first] };
      }),
    );
  },
} satisfies Scenario;
