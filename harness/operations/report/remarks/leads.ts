/**
 * Suspicious behaviour that is not a violation only because the target file leaves it open. Each hint names the line
 * that would decide it.
 */
import { counted } from "../../../core/counted.ts";
import type { Judgement } from "../../../model/judging/judgement.ts";
import type { History } from "../../../model/run/history.ts";
import { saySame } from "../../../model/run/response-values.ts";
import { hasResponse, isSuccess, withinRetention } from "../../../model/run/responses.ts";
import { describe } from "../../../model/target/operation.ts";
import type { Report } from "../../../report/report.ts";
import { abandonedIn } from "../../judge/evidence/keys/abandoned-keys.ts";
import { hasOrdinaryKey, isAfter, ownerOf } from "../../judge/evidence/keys/key-group.ts";
import { isVariation } from "../../judge/evidence/keys/told-apart.ts";

export type Watched = NonNullable<Report["watched"]>;
type Lead = NonNullable<Watched["leads"]>[number];

/** The status that the IETF draft specifies for a payload mismatch. */
const USUAL_MISMATCH = 422;

export function leadsIn(judgement: Judgement): Pick<Watched, "leads"> {
  const leads = [...endlessRetries(judgement), ...replayedPayloads(judgement)];
  return leads.length === 0 ? {} : { leads };
}

function endlessRetries({ scenarios, history: { run } }: Judgement): readonly Lead[] {
  if (run?.contract.leaseMs !== "undocumented" || run.patienceMs !== undefined) return [];
  const lasts = scenarios.flatMap(({ abandoned, history }) =>
    abandoned.length === 0 || history.scenario.isCutShort
      ? []
      : abandonedIn(history).map(({ last }) => describe(last.outcome)),
  );
  if (lasts.length === 0) return [];
  const topic = `${counted(lasts.length, "key")} still got ${[...new Set(lasts)].join(" or ")} at the last retry`;
  return [
    { harm: "stuck", topic, fix: "patienceMs: 10s, or as long as your clients retry, decides whether they are stuck" },
  ];
}

function replayedPayloads({ history: { run, scenarios } }: Judgement): readonly Lead[] {
  if (run === null || run.isReceiver) return [];
  if (run.contract.mismatch !== "undocumented" || run.contract.fingerprint === "none") return [];
  const changes = scenarios.flatMap(changesIn);
  const replayed = changes.filter(({ isReplayed }) => isReplayed);
  if (replayed.length === 0) return [];
  const fields = [...new Set(replayed.flatMap(({ field }) => field ?? []))];
  const status = changes.find((one) => one.status >= 400 && one.status < 500)?.status ?? USUAL_MISMATCH;
  const topic = `a used key with another ${fields.join(" or ") || "payload"} got the first response`;
  const promise =
    run.recipe?.source.kind === "direct"
      ? "a --contract that requires a refusal, such as stripe-v1,"
      : `contract.mismatch: [${status}]`;
  return [{ harm: "wrong-answer", topic, fix: `${promise} makes this a failure` }];
}

/** The requests that reused the key of a success with another value in an `outcome` field. */
function changesIn(history: History) {
  const { contract } = history;
  const changes = history.groups.flatMap((group) => {
    const owner = group.kinds.length > 1 && hasOrdinaryKey(group) ? ownerOf(history, group) : null;
    if (owner === null) return [];
    return withinRetention(contract, group).flatMap((other) => {
      const { payload, fingerprint } = other.attempt;
      const isChanged = ["changed", "other"].includes(payload.kind) && fingerprint !== owner.attempt.fingerprint;
      if (!isChanged || isVariation(other.attempt) || !hasResponse(other) || !isAfter(other, owner)) return [];
      return {
        field: payload.kind === "changed" ? payload.field : undefined,
        status: other.outcome.status,
        isReplayed: isSuccess(history, other) && saySame(owner.outcome.body, other.outcome.body),
      };
    });
  });
  history.putAway();
  return changes;
}
