/** Records each replica that exited because of a fault, so that the judge knows which requests were lost with it. */
import { recordCrash } from "../../../service/process/record-crash.ts";
import type { Watch } from "../../../service/process/supervision.ts";
import type { Stage } from "../stage.ts";

export function replicaWatch(
  stage: Stage,
  scenario: string,
  isUnderFault: () => boolean,
  lastEndpoint: () => string | undefined,
): Watch {
  let ends = 0;
  const record = (replica: number, state: "injected" | "healed"): void => {
    const id = `${scenario}/${stage.idPrefix ?? ""}ended-${replica}-${ends}`;
    stage.journal.record({ type: "fault", at: stage.now(), scenario, id, fault: "replica-ended", replica, state });
  };
  return {
    isDisturbed: isUnderFault,
    ended(replica) {
      ends += 1;
      record(replica, "injected");
    },
    returned: (replica) => record(replica, "healed"),
    crashed: (process) => recordCrash(stage, process, lastEndpoint()),
  };
}
