/** Sends each operation once, as a run would, to see that the service accepts it. */

import { Failure } from "../../core/fail.ts";
import type { Written } from "../../http/samples/sample.ts";
import type { Traffic } from "../../http/traffic.ts";
import { Client, refusalOf } from "../../operations/detect/client.ts";
import { targetOf } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Described } from "./from-steps.ts";

/** `shared` has the callers and the contract. Resolves to the failure of each operation that the service refuses. */
export async function refusalsOf(
  all: readonly Described[],
  given: Given,
  shared: Written,
  traffic: Traffic,
): Promise<ReadonlyMap<Described, Failure>> {
  const refusals = new Map<Described, Failure>();
  for (const one of all) {
    const target = targetOf(given, { ...shared, [one.section]: { [one.name]: one.written } }, one.section);
    try {
      const client = await Client.open(traffic, target);
      const exchange = await client.send({ operation: crypto.randomUUID() });
      if (exchange.isSuccess) continue;
      const facts = { refusal: refusalOf(exchange, "first"), guess: `: ${adviceOn(exchange.answer.status)}` };
      throw new Failure("not-ready", (guess) => `it got ${exchange.shown}, expected a 2xx${guess}`, facts);
    } catch (error) {
      if (!(error instanceof Failure) || error.code !== "not-ready") throw error;
      refusals.set(one, error);
    }
  }
  return refusals;
}

function adviceOn(status: number): string {
  if (status === 401 || status === 403)
    return "give credentials in `callers`, or with --header 'authorization: Bearer …'";
  if (status >= 500) return "the service may lack a table, a variable, or data, or the body may be wrong";
  if (status === 400 || status === 422) return "correct the body of the request";
  return "correct the method and the path, and create the data that it needs with `setup`";
}
