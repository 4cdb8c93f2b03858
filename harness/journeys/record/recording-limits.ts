/** How much one recording may hold. Its requests stay in memory, because each trial sends them again. */
import { getHeapStatistics } from "node:v8";
import { counted } from "../../core/counted.ts";
import { escaped } from "../../core/escaped.ts";
import { REQUESTS_MAX } from "../../model/target/journeys.ts";
import { withoutIds } from "../../model/target/operation.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";

const MIB = 1024 ** 2;
/** The limit for one body. A race sends several copies at once, which multiplies the memory. */
export const BODY_BYTES_MAX = 128 * MIB;
export const ALL_BODIES_BYTES_MAX = 1024 * MIB;
/** Above this share of the heap limit, Node.js is about to run out of memory. */
const HEAP_SHARE_MAX = 0.85;

export class RecordingLimits {
  /** Which limit was exceeded, and the fix. The error message puts the test's name before this text. */
  refusal: string | undefined;
  requests = 0;
  #bytes = 0;

  admitsRequest(): boolean {
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    const fewer = "choose fewer tests, since one request of each kind is enough, or split them into several journeys";
    if (this.requests >= REQUESTS_MAX)
      this.refusal ??= `sent more than ${REQUESTS_MAX.toLocaleString("en-US")} requests, which is the limit of a journey: ${fewer}`;
    if (used > HEAP_SHARE_MAX * limit)
      this.refusal ??= `filled the heap of Node.js with the checkpoints of ${counted(this.requests, "request")}: choose fewer tests, or set NODE_OPTIONS=--max-old-space-size=${2 ** Math.ceil(Math.log2((1.5 * limit) / MIB))}`;
    this.requests += 1;
    return this.refusal === undefined;
  }

  /** Whether a body fits the limits. `bytes` is its size so far, and `more` is the part that is not yet in the total. */
  admitsBody(method: string, url: string, bytes: number, more: number): boolean {
    this.#bytes += more;
    if (bytes > BODY_BYTES_MAX)
      this.refusal ??= `sent a body of more than ${BODY_BYTES_MAX / MIB} MiB to ${lineOf(method, url)}, which is the limit of a journey: let it upload a smaller file`;
    if (this.#bytes > ALL_BODIES_BYTES_MAX)
      this.refusal ??= `sent bodies of more than ${ALL_BODIES_BYTES_MAX / MIB} MiB in all, which is the limit of a journey: let it upload fewer or smaller files`;
    return this.refusal === undefined;
  }
}

function lineOf(method: string, url: string): string {
  return escaped(withoutEnvironment(`${method} ${withoutIds(url.replace(/\?.*/s, ""))}`));
}
