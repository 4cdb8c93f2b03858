/** Injects a fault into one request of a client. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ResponseFault } from "../../model/client/response-fault.ts";
import type { ContractApi, RecordedResponse } from "./contract-api.ts";
import type { KeyedRequest } from "./keyed-request.ts";
import type { Reaction } from "./processor-server.ts";
import { errorReply, gatewayReply, withHeader } from "./replies.ts";

export interface Treated extends Omit<RecordedResponse, "reaction"> {
  readonly reaction: Reaction;
}

/** Two seconds, because many clients wait one second even if they ignore the header. */
const RETRY_AFTER_SECONDS = "2";

export async function withResponseFault(
  api: ContractApi,
  request: KeyedRequest,
  fault: ResponseFault,
): Promise<Treated> {
  const { file } = api.client;
  switch (fault) {
    case "reset":
      return { ...api.refuse(request, "unanswered", "unavailable", { status: 503 }), reaction: "reset" };
    case "outage":
      return api.refuse(request, "error", "unavailable", { status: 503 });
    case "503":
      return withWait(api.refuse(request, "error", "unavailable", { status: 503 }));
    case "429":
      return withWait(api.refuse(request, "error", "rate_limit", { status: 429 }));
    case "400":
    case "402":
    case "422":
      return api.refuse(request, "refusal", "refused", { status: Number(fault) });
  }
  const executed = await api.execute(request);
  switch (fault) {
    case "lost":
      return { ...executed, kind: "unanswered", reaction: "close" };
    case "truncated":
      return { ...executed, kind: "unanswered", reaction: { ...executed.reaction, isTruncated: true } };
    case "in-progress":
      return { ...executed, kind: "conflict", reaction: api.conflictReply(request) };
    case "500":
      return { ...executed, kind: "error", reaction: errorReply(file, "internal", { status: 500 }, request.key) };
    case "502":
    case "504":
      return { ...executed, kind: "error", reaction: gatewayReply(Number(fault)) };
    case "slow":
      return sleep(file.slowMs, executed, { signal: request.incoming.left }).catch(
        (): Treated => ({ ...executed, kind: "unanswered", reaction: "close" }),
      );
  }
}

function withWait(responded: RecordedResponse): RecordedResponse {
  return { ...responded, reaction: withHeader(responded.reaction, "retry-after", RETRY_AFTER_SECONDS) };
}
