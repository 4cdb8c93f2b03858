/**
 * Finds secrets in a journey's requests and responses, so that they are redacted before anything is written. The target
 * file does not list them.
 */
import { allSecretsIn, type HttpMessage } from "../model/target/message-secrets.ts";
import type { Outcome } from "../model/target/operation.ts";
import { environmentSecrets, keepShortSecret, keepToken } from "../model/target/secrets.ts";

/** A changed secret is found by this many characters at its start or its end. */
const KEPT_CHARACTERS = 4;

export function keepSecretsOf(message: HttpMessage): void {
  const { long, short } = allSecretsIn(message);
  for (const secret of long) keepToken(secret);
  for (const secret of short) keepShortSecret(secret);
}

/**
 * A trial may change a few characters of a value, which leaves most of a secret. No name marks the secret of a variable,
 * so its changed form is sought by its ends. The arguments are the texts of two requests.
 */
export function keepChangedSecrets(original: string, copy: string): void {
  for (const secret of environmentSecrets()) {
    if (secret.length < 2 * KEPT_CHARACTERS || !original.includes(secret) || copy.includes(secret)) continue;
    const [start, end] = [secret.slice(0, KEPT_CHARACTERS), secret.slice(-KEPT_CHARACTERS)];
    for (let at = 0; at + secret.length <= copy.length; at += 1) {
      const isAlike = copy.startsWith(start, at) || copy.endsWith(end, at + secret.length);
      const changed = isAlike ? copy.slice(at, at + secret.length) : "";
      if (!original.includes(changed)) keepToken(changed);
    }
  }
}

/** `requested` is the path of the request that got this outcome. */
export function keepSecretsOfOutcome(outcome: Outcome, requested?: string): void {
  if (outcome.kind !== "responded") return;
  keepSecretsOf({ ...outcome, body: outcome.body.text, requested });
  // In a response, a field that is named only `token` is also a secret.
  keepToken("", outcome.body.text);
}
