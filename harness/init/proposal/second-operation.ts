/**
 * Sends a second operation for the same resource, such as a second refund for one payment, and reports a server error.
 * A run would miss that error, because a `setup` gives each operation a new resource.
 */
import type { Candidate, Written } from "../../http/samples/sample.ts";
import type { TriedOperation } from "./tried-operation.ts";

export async function withSecondOperation(tried: TriedOperation, { own }: Candidate): Promise<TriedOperation> {
  const { client, sample, findings } = tried;
  const { ownSetup, ...shared } = sample;
  if (ownSetup === undefined) return tried;
  const first = await client.send();
  const second = await client.sendTwin(first);
  if (!first.isSuccess || !second.isError) return tried;
  const seen = `a second operation on one resource, with a new key, got ${second.shown}`;
  // Move the setup to the caller, so that all operations share its resource. This requires `${operation}` in the body
  // but not in the setup, and a setup that the user did not write.
  const isMovable =
    own === undefined && sample.body.includes("${operation}") && !JSON.stringify(ownSetup).includes("${operation}");
  if (!isMovable)
    return {
      ...tried,
      findings: [...findings, `${seen}. A run gives each operation its own resource, so it will not report this`],
    };
  const setup: Written = { ...sample.setup, ...ownSetup };
  return {
    ...tried,
    sample: { ...shared, setup },
    ledgers: tried.mark === undefined ? tried.ledgers : [],
    findings: [...findings, `${seen}, which a run reports: all operations of this file share that resource`],
  };
}
