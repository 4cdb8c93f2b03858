/**
 * Lists the refund calls at which the self-check can plant a defect. They belong to requests that fail by design after
 * a charge.
 */
import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import type { Place, Victim } from "../../../model/judging/place.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { siteOf } from "../../../model/run/outbound.ts";
import { mayBeEvicted, refundAccounts } from "../ledger/call-refunds.ts";
import { withPlantedCalls } from "./planted-calls.ts";

export function refundPlaces(recorded: RunHistory): readonly Place[] {
  if (!Object.values(recorded.run?.endpoints ?? {}).some(({ isCompensated }) => isCompensated)) return [];
  const all = recorded.scenarios.flatMap((history, scenario) => {
    const accounts = history.calls.known ? refundAccounts(history) : [];
    const victims = accounts.flatMap((account) => {
      const { state, due } = account;
      const { undo } = account.undoing;
      const { reference, attempts, kinds } = account.operation;
      if (state !== "even" || undo === undefined) return [];
      return {
        scenario,
        reference,
        operation: kinds[0]?.endpoint ?? "",
        undo,
        due,
        isRetried: attempts.length > 1,
        isDisturbed: mayBeEvicted(history, account),
        beganAt: attempts[0]?.invokedAt ?? 0,
      };
    });
    history.putAway();
    return victims;
  });
  return [...grouped(all, ({ operation, undo }) => `${operation} ${siteOf(undo)}`).values()].map((victims) => {
    const [{ operation, undo, due }] = victims;
    return {
      operation,
      name: siteOf(undo),
      amount: `${counted(due, undo.noun)} if it fails by design`,
      excuses: {},
      choices: [],
      victims,
      plant(defect, chosen) {
        const hit = victims.filter((one) => new Set<Victim>(chosen).has(one));
        return withPlantedCalls(recorded, siteOf(undo), defect, hit);
      },
    };
  });
}
