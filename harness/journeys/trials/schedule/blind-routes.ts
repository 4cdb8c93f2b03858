/**
 * Keeps a scorecard cell from passing if its trials depend on statements or calls that Idemproof could not see, or
 * could not attribute to a process.
 */

import type { CellGap } from "../../../model/run/scorecard.ts";
import { unseenInWords } from "../../play/baselines/blind-spots.ts";
import type { RouteRun } from "../../play/route-run.ts";

const UNKNOWN_WORKER: CellGap = {
  situation: "crash",
  kind: "limit",
  candidate: "a kill of the process that runs the job",
  reason:
    "all processes share one address of the store, so a kill may miss the job. Pass the address in `start.env` or `start.files`",
};

const UNMOCKED_CALL: CellGap = {
  situation: "errors",
  kind: "limit",
  candidate: "an error in a call that reaches no mock",
  reason:
    "it calls a server that is no mock, so that call never failed. Add a mock to `dependencies`, and pass its address in `start.env`",
};

const ONE_REPLICA: CellGap = {
  situation: "at-once",
  kind: "limit",
  candidate: "duplicates on two replicas",
  reason:
    "its key depends on the address of a mock, which differs between replicas. Use the provider's real URL, and set the mock's `host`",
};

/** Says why the route cannot pass, if a write that its trials compare bypasses Idemproof's database proxies. */
export function blindObstacles({ setting, facts }: RouteRun): readonly string[] {
  const changes = setting.baselines.trials[0]?.end.changes ?? [];
  const compared = setting.comparison.differences(changes, []).map(({ change }) => change.place);
  const unseen = setting.learnt.unseenWrites.find(
    ({ place }) => compared.includes(place) && !setting.target.noise.isIgnored(place),
  );
  return unseen && facts.answer !== "untested" ? [unseenInWords(unseen)] : [];
}

/** Whether a call without a mock may have an effect. One that no hook saw has no method, so it may have one. */
export function hasUncountedEffects({ setting }: RouteRun): boolean {
  return setting.learnt.unmockedCalls.some(({ route }) => !/^(GET|HEAD|OPTIONS) /.test(route));
}

export function blindGaps({ setting: { learnt, target, requests } }: RouteRun): readonly CellGap[] {
  return [
    ...(learnt.hasUnknownWorker ? [UNKNOWN_WORKER] : []),
    ...(learnt.unmockedCalls.length > 0 ? [UNMOCKED_CALL] : []),
    ...(target.origin.pinnedRoutes.has(requests.main.route) ? [ONE_REPLICA] : []),
  ];
}
