/** A burst of autocannon: one request on each connection. */
import autocannon from "autocannon";
import type { HttpRequest } from "../../model/target/operation.ts";

/** Its runs end only when it takes a sample, by default once a second. */
const SAMPLE_MS = 20;

/** Returns the number of 2xx responses. */
export async function autocannonBurst(base: URL, request: HttpRequest, duplicates: number): Promise<number> {
  const result = await autocannon({
    url: new URL(request.path, base).href,
    method: "POST",
    headers: { ...request.headers },
    body: request.body,
    connections: duplicates,
    amount: duplicates,
    sampleInt: SAMPLE_MS,
  });
  return result["2xx"];
}
