/** Sends a burst of duplicates with autocannon, one request per connection. */
import autocannon from "autocannon";
import type { HttpRequest } from "../../model/target/operation.ts";

/** autocannon ends a run only when it takes a sample, by default once a second. A short interval ends it sooner. */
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
