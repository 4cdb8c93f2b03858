/** No target file names the secrets of a journey, so they are taken from its messages before anything is written. */
import { allSecretsIn, type HttpMessage } from "../../model/target/message-secrets.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { keepShortSecret, keepToken } from "../../model/target/secrets.ts";

export function keepSecretsOf(message: HttpMessage): void {
  const { long, short } = allSecretsIn(message);
  for (const secret of long) keepToken(secret);
  for (const secret of short) keepShortSecret(secret);
}

/** `requested`: the path of its request. */
export function keepSecretsOfOutcome(outcome: Outcome, requested?: string): void {
  if (outcome.kind !== "responded") return;
  keepSecretsOf({ ...outcome, body: outcome.body.text, requested });
  // In a response, a plain `token` is one too.
  keepToken("", outcome.body.text);
}
