/** Lets a tracer observe calls to mocks, including their payloads and responses. */
import type { Incoming, Reaction } from "../processor/processor-server.ts";
import type { SeenCall } from "./seen-call.ts";

export interface ServedCall {
  readonly call: SeenCall;
  readonly reaction: Reaction;
}

export class CallTap {
  /** Called when a call arrives. Returns a callback that receives the result, or null if the call could not be read. */
  listener: ((request: Incoming) => (served: ServedCall | null) => void) | null = null;

  async pass(request: Incoming, serving: Promise<ServedCall>): Promise<ServedCall> {
    const end = this.listener?.(request);
    let served: ServedCall | null = null;
    try {
      served = await serving;
      return served;
    } finally {
      end?.(served);
    }
  }
}
