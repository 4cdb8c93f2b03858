/**
 * Finds secrets in a journey's requests and responses, so that they are redacted before anything is written. The target
 * file does not list them.
 */
import { allSecretsIn, type HttpMessage } from "../model/target/message-secrets.ts";
import type { Outcome } from "../model/target/operation.ts";
import { keepShortSecret, keepToken } from "../model/target/secrets.ts";

export function keepSecretsOf(message: HttpMessage): void {
  const { long, short } = allSecretsIn(message);
  for (const secret of long) keepToken(secret);
  for (const secret of short) keepShortSecret(secret);
}

/** `requested` is the path of the request that got this outcome. */
export function keepSecretsOfOutcome(outcome: Outcome, requested?: string): void {
  if (outcome.kind !== "responded") return;
  keepSecretsOf({ ...outcome, body: outcome.body.text, requested });
  // In a response, a field that is named only `token` is also a secret.
  keepToken("", outcome.body.text);
}
