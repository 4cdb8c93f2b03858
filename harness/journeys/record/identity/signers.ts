/** Finds how each signed request was signed, so that a changed copy can get a valid signature. */

import { changed, headersOf, wholeBodyOf } from "../../../http/actions/request/exact-request.ts";
import { signerOf } from "../../../http/actions/signing/signer.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import type { RunContext } from "../../../service/run-context.ts";
import type { JourneyRequest } from "../journey-requests.ts";

export const NO_SIGNER =
  "Idemproof cannot sign a changed request. If it has an HMAC in a header, give the secret as start.env.WEBHOOK_SECRET";

/** Whether the request has a signature that Idemproof cannot make, so that the service would refuse a changed copy. */
export function isSealed({ isSigned, sign }: JourneyRequest): boolean {
  return isSigned && sign === undefined;
}

/** Adds `sign` to each request whose signature can be computed from a setting, or from a literal in the project's code. */
export async function withSigners(
  service: RunContext,
  all: readonly JourneyRequest[],
): Promise<readonly JourneyRequest[]> {
  if (!all.some(({ isSigned }) => isSigned)) return all;
  const { secretTextsOf } = await import("../suite/replay/signing-keys.ts");
  const secrets = [...service.secrets, ...secretTextsOf(service.target)];
  return all.map((one) => {
    // A signer finds a signature by the name of its header.
    const knownName = (name: string): string => (name === one.signatureHeader ? "signature" : name);
    const headers = Object.fromEntries(
      Object.entries(one.request.headers).map(([name, value]) => [knownName(name), value]),
    );
    const signer = one.isSigned ? signerOf(headers, wholeBodyOf(one.request), secrets) : undefined;
    if (signer === undefined) return one;
    const sign = (copy: HttpRequest): HttpRequest => {
      const signed = signer(copy.headers, wholeBodyOf(copy));
      return changed(copy, {
        headers: headersOf(copy).map(([name, value]) => [name, signed[knownName(name.toLowerCase())] ?? value]),
      });
    };
    return { ...one, sign, signingSecrets: signer.signatures.map(({ secret }) => secret) };
  });
}
