/** The repair for work that is repeated although only the client's connection failed. */
import { name } from "../../../../model/run/responses.ts";
import { effectsFact, repeatedAfterFailure } from "../executions.ts";
import type { Repair } from "../repair.ts";

export const surviveDisconnect: Repair = {
  id: "survive-disconnect",
  title: "keep the key when its client disconnects",
  code: "on disconnect: keep the claim, and store the result of the work",
  text: "A closed connection does not undo the work. The retry must wait for that work, and get its result.",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { first, calls, faults, effects, attempts } = incident;
    const hasHungUp =
      first.outcome.kind === "indeterminate" &&
      (first.outcome.reason === "aborted" || faults.some(({ link }) => link === "client"));
    const hasFailed =
      faults.some(({ fault, link }) => fault !== "processor" && link !== "client") ||
      calls.some(({ result }) => result === "failed");
    if (!hasHungUp || hasFailed || incident.controls.repeatsWithoutFault()) return null;
    const fact = `${name(first)} lost its connection, and no fault was injected into the service or its store.`;
    if ((effects?.length ?? 0) > 1) {
      const pair = repeatedAfterFailure(incident);
      return pair && { facts: [fact, effectsFact(incident)], attempts: pair };
    }
    return calls.length < 2
      ? null
      : { facts: [fact, `The provider got ${calls.length} calls.`], attempts: attempts.slice(0, 2) };
  },
};
