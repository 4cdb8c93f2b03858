/** The target deletes expired records while new requests claim keys. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, numbered, times } from "../harness/operations/plan/attempts.ts";
import { burstOfKeys } from "../harness/operations/plan/bursts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { retentionUpTo, SLOW } from "../harness/operations/plan/needs.ts";
import { isQuick } from "../harness/operations/plan/quick-run.ts";
import { scaled } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

/** The scenario is skipped if keys are retained for longer than this, because it must wait for them to expire. */
const RETENTION_MS_MAX = 30_000;
const KEYS_AT_ONCE = 5;
const EXPIRING_KEYS = { usual: 100, quick: 30 };

export default {
  id: "cleanup-during-bursts",
  title: "Cleanup during bursts",
  requirement: "Deleting expired keys never frees a key that is in use, and never breaks concurrent duplicates",
  exercises: ["at-most-one-effect", "duplicates-cause-no-server-error"],
  isBackground: true,
  needs: [SLOW, retentionUpTo(RETENTION_MS_MAX)],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const retentionMs = needed(context.contract.retentionMs);
    const plain = (operation: string): AttemptPlan => attemptAt(context, endpoint.name, operation);
    return [
      {
        do: "start",
        attempts: numbered(scaled(context, EXPIRING_KEYS[isQuick(context) ? "quick" : "usual"]), plain("expiring")),
      },
      { do: "join" },
      { do: "wait", ms: retentionMs },
      // The first keys have now expired, so these bursts run while the service deletes their records.
      ...times(Math.ceil(context.rounds / KEYS_AT_ONCE), (round) => [
        burstOfKeys(context, round, KEYS_AT_ONCE, (name) => copies(4, { ...plain(name), condition: "slow" as const })),
        { do: "send" as const, attempts: times(KEYS_AT_ONCE, (number) => plain(`r${round}-k${number}`)) },
      ]).flat(),
    ];
  },
} satisfies Scenario;
