/**
 * What a hook tells Idemproof. It writes each message as a file, and waits until that file is gone. So it needs no
 * socket, which tests often mock.
 */

import { grouped } from "../../../../core/grouped.ts";
import { contentIn } from "../../../../http/actions/request/request-content.ts";
import type { SentRequest, TextResponse } from "../../../../model/run/suite-requests.ts";

/** The ids that later requests use are near the start of a response. */
const RESPONSE_BYTES_MAX = 65_536;

interface OfRequest {
  /** The name of the test process. It is also the `application_name` of its connections, where the driver reads `PGAPPNAME`. */
  readonly process: string;
  /** The number of the request, unique in its process. */
  readonly id: number;
}

/** The application is about to get a request. */
export interface BeforeMessage extends OfRequest, Pick<SentRequest, "method" | "path"> {
  readonly step: "before";
}

/** The application has responded, and the test has not yet seen the response. */
export interface AfterMessage extends OfRequest {
  readonly step: "after";
  readonly sent: SentRequest;
  readonly response: Pick<SentRequest, "headers" | "body">;
  /** The parts of the path that the router took for parameters. */
  readonly params: readonly string[];
}

export type HookMessage = BeforeMessage | AfterMessage;

export function responseIn({ sent: { status }, response }: AfterMessage): TextResponse {
  const byName = grouped(response.headers, ([name]) => name.toLowerCase());
  const headers = Object.fromEntries(
    [...byName].map(([name, same]) => [name, same.map(([, value]) => value).join(", ")]),
  );
  const { bytes } = contentIn(Buffer.from(response.body, "base64"), headers["content-encoding"]);
  return { status, headers, body: bytes.toString("utf8", 0, RESPONSE_BYTES_MAX) };
}
