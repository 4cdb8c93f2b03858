/**
 * Handles a fault-free request whose background job always fails. This is an error, unless the target file declares
 * that the job fails by design.
 */
import { Failure } from "../../../core/fail.ts";
import { compensatedLine } from "../../../model/run/compensation.ts";
import { covers } from "../../../service/mocks/declared-routes.ts";
import type { Stage } from "../stage.ts";
import { writesSoFar } from "./call-footprint.ts";

/** A target file declares a failure by design with an empty `compensated`, or by requiring the refund call. */
export function failsByDesign(stage: Stage, endpoint: string): boolean {
  const { operations, dependencies } = stage.target.file;
  const { compensated } = operations[endpoint] ?? {};
  if (compensated !== undefined) return Object.keys(compensated).length === 0;
  return effectsOf(stage, endpoint).some(
    ({ made, dependency, route }) =>
      made.undoes !== undefined && dependencies?.[dependency]?.required?.some((one) => covers(one, route)),
  );
}

/** A hint for the error message when a plain request failed after one of its calls took effect. */
export function compensationHint(stage: Stage, endpoint: string, isJob: boolean): string {
  if (effectsOf(stage, endpoint).length === 0) return "";
  const alone = isJob ? `, or test only this one with \`run\` and ${compensatedLine(endpoint, "")}` : "";
  return `. If it fails by design after its charge, put a request that succeeds into \`request\` and add ${compensatedLine(endpoint)}${alone}`;
}

export function onlyForRun({ file }: Stage["target"], [endpoint = ""]: readonly string[]): Failure {
  return new Failure(
    "usage",
    `${file.name}: each job of ${endpoint} fails by design, which only \`idemproof run\` tests. Put a request that succeeds into \`request\`, and add ${compensatedLine(endpoint)}`,
  );
}

function effectsOf({ running }: Stage, endpoint: string) {
  return (running.dependencies ? writesSoFar(running.dependencies) : []).filter(
    ({ guess }) => guess?.owner.endpoint === endpoint,
  );
}
