/** A fault of a server hits the one database that its step names, or else all that support it. */
import type { FaultStep } from "../model/run/fault.ts";
import type { Fault } from "../model/run/injection.ts";

/** The record of the fault then names that database. */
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
          // Another database may still have something for the fault to act on.
          if (impossible !== undefined) return { hasFired: false };
          return { hasFired, place: place === undefined ? `only ${database}` : `${place}, only in ${database}` };
        },
      };
    },
  };
}
