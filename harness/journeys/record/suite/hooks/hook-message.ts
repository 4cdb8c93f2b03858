/**
 * What a hook tells Idemproof. It writes each message as a file, and waits until that file is gone. So it needs no
 * socket, which tests often mock.
 */
import type { Row } from "../../../../model/run/store-state.ts";

interface OfRequest {
  /** It is also the `application_name` of that process's connections, where the driver reads `PGAPPNAME`. */
  readonly process: string;
  /** Unique in its process. */
  readonly id: number;
}

/** The application is about to get a request. */
export interface BeforeMessage extends OfRequest, Pick<SentRequest, "method" | "path"> {
  readonly step: "before";
}

/** It has responded, and the test does not know that yet. */
export interface AfterMessage extends OfRequest {
  readonly step: "after";
  readonly sent: SentRequest;
  /** The parts of the path that the router took for parameters. */
  readonly params: readonly string[];
}

export type HookMessage = BeforeMessage | AfterMessage;

export interface SentRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** In Base64. */
  readonly body: string;
  readonly status: number;
  /** What the real service will lack, such as `mocks shop.billing.charge`. */
  readonly replaced?: readonly string[];
  /** By table: a session or a token for a user whom the test has forced. */
  readonly addedRows?: Readonly<Record<string, Row>>;
}
