/**
 * Adapts the requests recorded from a test suite to the real service, by replacing their ids, tokens, and signatures.
 */

import { freshSignature, isSigned, signaturesFor } from "../../../http/actions/signing/guessed-signs.ts";
import { signerOf } from "../../../http/actions/signing/signer.ts";
import type { SuiteLinker } from "../../../model/run/suite-requests.ts";
import { hasWorked } from "../linking/player.ts";
import { sampleOf } from "./sent-slots.ts";
import { SuiteLinks } from "./suite-links.ts";

export const suiteLinker: SuiteLinker = {
  linksOf: (requests) => new SuiteLinks(requests),
  isSuccess: (request, response) => hasWorked(sampleOf(request), response),
  signedCopies(request, original, texts, variables) {
    const { headers, body } = sampleOf(request);
    if (!isSigned(headers)) return undefined;
    const tested = sampleOf(original);
    const ofTest = signerOf(tested.headers, tested.body, texts())?.(headers, body);
    const ofService = signaturesFor(headers, variables).map((sign) => freshSignature(sign, headers, body, variables));
    return [ofTest ?? [], ofService].flat().map((signed) => {
      const pairs = Object.entries(signed).map(([name, value]) => [name.toLowerCase(), value] as const);
      return { ...request, headers: [...new Map([...request.headers, ...pairs])] };
    });
  },
};
