/**
 * Downloads an OpenAPI document, either from a URL that the user gave or from the paths where frameworks usually serve
 * it.
 */

import { checkHosts } from "../../api/target/hosts.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { Failure } from "../../core/fail.ts";
import { lossInWords, sendOnce } from "../../http/burst/send-once.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { type ApiDocument, BYTES_MAX, readDocument } from "../../service/openapi/document.ts";
import { USUAL_PATHS } from "../../service/openapi/usual-paths.ts";

/** The timeout is long because a service builds its document on the first request. */
const TIMEOUT_MS = 60_000;

export async function documentAt(address: string, allowed: readonly string[]): Promise<ApiDocument> {
  if (!URL.canParse(address)) throw new Failure("usage", `found ${address}, expected the URL of a document`);
  const url = new URL(address);
  const shown = `${url.origin}${url.pathname}`;
  try {
    checkHosts({ name: "", urls: [address] }, allowed);
  } catch (error) {
    const message = `${shown} is not on this machine. If init may download it, add --allow-host ${url.hostname}`;
    throw new Failure("usage", message, { cause: error });
  }
  const outcome = await get(new URL(url.origin), `${url.pathname}${url.search}`, interruption());
  if (outcome.kind === "responded" && outcome.status === 200)
    return readDocument(shown, Buffer.from(outcome.body.text));
  const got = outcome.kind === "responded" ? outcome.status : lossInWords(outcome, TIMEOUT_MS);
  const fix = "init follows no redirect and sends no credentials, so give the final URL, or save the document first";
  throw new Failure("usage", `${shown} got ${got}, expected an OpenAPI document: ${fix}`);
}

/** Returns null if the service has no document at these paths. `hints` are paths found in its code. */
export async function servedDocument(
  base: URL,
  hints: readonly string[],
  signal: AbortSignal,
): Promise<(ApiDocument & { readonly path: string }) | null> {
  for (const path of new Set([...hints, ...USUAL_PATHS])) {
    const outcome = await get(base, path, signal);
    if (outcome.kind === "refused")
      throw new Failure(
        "target-lost",
        `found ${lossInWords(outcome, TIMEOUT_MS)} at ${base.origin}, expected the service to run there`,
      );
    if (outcome.kind !== "responded" || outcome.status !== 200) continue;
    // Ignore a response that is not an OpenAPI document. Some services return their home page for every path.
    const document = await readDocument(path, Buffer.from(outcome.body.text)).catch(() => null);
    if (document !== null) return { ...document, path };
  }
  return null;
}

function get(base: URL, path: string, signal: AbortSignal): Promise<Outcome> {
  const request = { method: "GET", path, headers: { accept: "application/json, */*" }, body: "" };
  return sendOnce(base, request, { timeoutMs: TIMEOUT_MS, bytesMax: BYTES_MAX, signal });
}
