/** Writes the `sign` setting of a delivery, based on its payload and the receiver's code. */

import type { ProjectFiles } from "../../service/source/project-files.ts";
import type { Given } from "../proposal/proposal.ts";
import { webhookSecretOf } from "../proposal/stripe-webhook.ts";
import { comment, commented, entries } from "../proposal/yaml-lines.ts";
import type { Payload } from "../webhooks/payload.ts";
import { signatureHeaderIn } from "./webhook-sender.ts";

export function signLines(scheme: Payload["scheme"], given: Given, files: ProjectFiles): readonly string[] {
  if (scheme === null) {
    const [header, secret] = [signatureHeaderIn(files), webhookSecretOf(given, "webhook")];
    const value = files.find(/["'`]sha256=/) && "sha256=${digest}";
    if (header !== undefined && secret !== undefined)
      return commented("sign", {
        value: { scheme: "hmac", header, ...(value && { value }), secret },
        seen: "a guess from the code",
      });
    return [
      comment(
        `sign: { scheme: hmac, header: ${header ?? "x-signature"}, secret: … } # if the service checks signatures`,
      ),
    ];
  }
  const isUnchecked = "start" in given.place && !files.find(/signature|hmac|construct_?event/i);
  const secret =
    webhookSecretOf(given, scheme) ?? (isUnchecked ? "whsec_unchecked" : "${env:IDEMPROOF_WEBHOOK_SECRET}");
  return entries({ sign: { scheme, secret } });
}
