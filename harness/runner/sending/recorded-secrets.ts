/** No target file names the secrets of a journey, so they are taken from its messages before anything is written. */
import { type HttpMessage, secretsInMessage } from "../../model/target/message-secrets.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { keepToken } from "../../model/target/secrets.ts";

export function keepSecretsOf(message: HttpMessage): void {
  for (const secret of secretsInMessage(message)) keepToken(secret);
}

export function keepSecretsOfOutcome(outcome: Outcome): void {
  if (outcome.kind !== "responded") return;
  keepSecretsOf({ headers: outcome.headers, body: outcome.body.text });
  // In a response, a plain `token` is one too.
  keepToken("", outcome.body.text);
}
