/** Replays each request of a suite on the rows that its test saw before it. */
import { messageOf } from "../../../../core/fail.ts";
import { withTestRows } from "../database/test-rows.ts";
import type { Harvest, SuiteRequest } from "../harvest.ts";
import { responseInWords } from "../response-words.ts";
import { READS } from "../ways.ts";
import { type Refusal, type ReplayResult, type ReplayTools, WRITES_NOTHING, writtenBy } from "./replay-tools.ts";
import type { Accepted } from "./service-client.ts";

export async function replayOnRows(ways: Harvest["ways"], tools: ReplayTools): Promise<ReplayResult> {
  const send = (request: SuiteRequest) => tools.signer.tryEach(request, request, (signed) => sendOnRows(signed, tools));
  const [sequences, refusals]: [Accepted[][], Refusal[]] = [[], []];
  for (const [index, [first, ...others]] of ways.entries()) {
    if (first === undefined) continue;
    tools.tell(index, ways.length);
    const result = await send(first);
    let last = result;
    for (const other of others) if (typeof last === "string") last = await send(other);
    if (typeof last !== "string") sequences.push([last]);
    // A GET that overlapped with another request may only have seemed to write.
    else if (!(first.hasOverlap && READS.test(first.method))) refusals.push({ request: first, reason: String(result) });
  }
  return { sequences, refusals };
}

/** The service may write more tables than the test did, because the mocks of the test may have left out some work. */
async function sendOnRows(request: SuiteRequest, { target, start, client }: ReplayTools): Promise<Accepted | string> {
  const { rows, addedRows, atMs, changed, hasOverlap } = request;
  try {
    await target.state.restore({ atMs, states: start.states.map((state) => withTestRows(state, rows, addedRows)) });
  } catch (error) {
    await target.state.restore(start, { restarts: true });
    return `the rows of its test do not fit the schema of the service: ${messageOf(error)}`;
  }
  const result = await client.send(request, request.response);
  if (typeof result === "string") return result;
  const written = writtenBy(result);
  const missing = hasOverlap ? [] : changed.filter((table) => !written.includes(table));
  if (missing.length > 0)
    return `the service responded with ${responseInWords(result.response)}, and did not write ${missing.join(", ")} as in its test`;
  return written.length > 0 ? result : WRITES_NOTHING;
}
