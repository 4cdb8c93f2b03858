/** Hides the key of a race's requests in reports. They carry a fresh key only in case the service requires one. */
import type { History } from "../../model/run/history.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { actionKindIn } from "../reported-action.ts";

export type ShownAttempt = Pick<Attempt, "key" | "caller" | "replica" | "request">;

export function shownAttempt(attempt: Attempt, history: History): ShownAttempt {
  const { key, caller, replica, request } = attempt;
  if (history.run.endpoints[attempt.endpoint]?.keylessContract) return { key: null, caller, replica, request };
  if (key === null || actionKindIn(history) === undefined) return attempt;
  const { placement } = history.run.contract.key;
  const header = "header" in placement ? placement.header.toLowerCase() : null;
  const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => name !== header));
  return {
    key: null,
    caller,
    replica,
    request: { method: request.method, path: request.path, headers, body: request.body },
  };
}
