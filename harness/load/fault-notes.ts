/** What a load says about its faults: which it has injected where, and which it has left out. */
import { targetsOf } from "./aimed-faults.ts";
import { FAULT_IDS, isOfJobs, isOfRedis } from "./fault-list.ts";
import { neededMsOf } from "./fault-schedule.ts";
import type { PacedLoad } from "./shapes/running-load.ts";

export function faultNotes(load: PacedLoad): readonly string[] {
  const { plan, faults, triedFaults, aims, hits, measured, stage } = load;
  if (faults.length === 0) return [];
  const { work, operations, dependencies } = measured.target.file;
  const databases = Object.keys(stage.running.databases);
  const untried = faults.filter((id) => !triedFaults.has(id));
  const impossible =
    plan.faults === "all"
      ? FAULT_IDS.filter((id) => !faults.includes(id) && !isOfJobs(id) && !isOfRedis(id) && id !== "call-reply-lost")
      : [];
  const hasJobs =
    work !== undefined ||
    Object.values(operations).some(({ pending }) => pending) ||
    (stage.running.workers?.all.length ?? 0) > 0 ||
    aims.some(({ id }) => isOfJobs(id));
  const notAtJobs =
    plan.faults === "all" && hasJobs ? FAULT_IDS.filter((id) => !faults.includes(id) && isOfJobs(id)) : [];
  const notes = [
    ...faults
      .filter((id) => triedFaults.has(id))
      .flatMap((id) => {
        const targets = aims.flatMap((aim) => (aim.id === id ? targetsOf(aim) : []));
        const hit = targets.filter((one) => hits.targets.has(`${id} ${one}`));
        const missed = targets.filter((one) => !hit.includes(one));
        return [
          hit.length > 0 && `the fault ${id} hit: ${hit.join("; ")}`,
          missed.length > 0 &&
            `the fault ${id} did not hit: ${missed.join("; ")}. A longer load may, and \`idemproof run\` does`,
        ];
      }),
    hits.failure !== null && `the database could not be made to refuse writes: ${hits.failure}`,
    untried.length > 0 &&
      `the load had no time for the fault${untried.length === 1 ? "" : "s"} ${untried.join(", ")}. All need about ${Math.ceil(neededMsOf(load) / 1000)} s, and more if the service recovers slowly. --fault chooses among them`,
    impossible.length > 0 && `this service does not allow the faults ${impossible.join(", ")}`,
    notAtJobs.length > 0 &&
      `its jobs did not get the faults ${notAtJobs.join(", ")}, because the samples showed no such step: \`idemproof run\` also sees statements`,
    databases.length > 0 &&
      `a load injects no ${databases.length > 1 ? "fault of one database alone, " : ""}deadlock, serialization failure, or lost reply of Redis: \`idemproof run\` does`,
    dependencies !== undefined &&
      !faults.includes("call-reply-lost") &&
      "a load fails no call that a request or a webhook waits for, and throttles no call: `idemproof run` does",
  ];
  return notes.filter((note) => typeof note === "string");
}
