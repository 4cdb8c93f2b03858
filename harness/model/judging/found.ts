/** Every violation of a judgement, with what it means for the verdict. A report lists only some of them. */

import type { Violation } from "../run/invariant.ts";
import { weight } from "./check.ts";
import type { Judgement } from "./judgement.ts";

export interface Found {
  readonly invariant: string;
  readonly scenario: string;
  readonly violation: Violation;
  readonly state: "broken" | "advice" | "limit";
}

export function foundIn({ scenarios }: Judgement): readonly Found[] {
  return scenarios
    .flatMap(({ checks }) => checks)
    .flatMap((check): readonly Found[] => {
      const { invariant, history, level, verdict, limited } = check;
      const place = { invariant: invariant.id, scenario: history.scenario.id };
      const isFailure = weight(check) === "fail";
      const stateOf = ({ harm }: Violation): Found["state"] =>
        isFailure && (level === "must" || harm !== undefined) ? "broken" : "advice";
      const violations = verdict.result === "fail" ? verdict.violations : [];
      return [
        ...violations.map((violation): Found => ({ ...place, violation, state: stateOf(violation) })),
        ...limited.map(({ violation }): Found => ({ ...place, violation, state: "limit" })),
      ];
    });
}
