/**
 * Limits a server fault to the database that its step names. Without a name, the fault hits every database that
 * supports it.
 */
import type { FaultStep } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";

/** Restricts the fault to the step's database, and names that database in the fault's record. */
export function atNamedDatabase<Step extends FaultStep>(fault: Fault<Step>): Fault<Step> {
  return {
    id: fault.id,

    async inject(step, surroundings) {
      const { database } = step;
      if (database === undefined) return fault.inject(step, surroundings);
      const { heal } = await fault.inject(step, {
        ...surroundings,
        controls: surroundings.controls.alone?.[database] ?? {},
      });
      return {
        async heal() {
          const { hasFired, place, impossible } = await heal();
          // Report a miss instead of an impossible fault, because the fault may still work on another database.
          if (impossible !== undefined) return { hasFired: false };
          return { hasFired, place: place === undefined ? `only ${database}` : `${place}, only in ${database}` };
        },
      };
    },
  };
}
