/**
 * Hides the codes and links that a service generates, in logs and in calls to mocks. They are new in each trial, so the
 * test's requests do not contain them.
 */

import { isPlainNumberName, isSecretOrCardField } from "../text/secret-names.ts";
import { secretsInMessage } from "./message-secrets.ts";
import { REDACTED } from "./secrets.ts";
import { type NumberPlace, withNumbersHidden } from "./short-secrets.ts";

/** A quick filter, because most log lines need no full search. */
const MAY_HAVE_CODE = /pin|otp|cv[cvn]|csc|code|pass|pwd/i;
const LINK = /\/[^\s"'<>\\]{8,2000}/g;
const NAMES_CODE_LATER = /^ (is|as) (your|the) [\w -]{0,30}(code|pin|otp|password)\b/i;
/** Words before `code` that suggest a login code, as opposed to an error code or a coupon. */
const OF_A_PERSON = /^(your|the|use|enter|sent|sending|with)$/i;

export function withoutUnsentSecrets(text: string): string {
  const clean = text.replace(LINK, (link) =>
    secretsInMessage({ url: link }).reduce((rest, secret) => rest.replaceAll(secret, REDACTED), link),
  );
  return MAY_HAVE_CODE.test(clean) ? withNumbersHidden(clean, REDACTED, isNamedAsSecret) : clean;
}

function isNamedAsSecret({ digits, before, after, words }: NumberPlace): boolean {
  if (NAMES_CODE_LATER.test(after)) return true;
  if (!/[a-z\d][\s"'\\:=>]{1,8}$/i.test(before) || /\n\s*$/.test(before)) return false;
  const [name = "", kind = ""] = words().filter((one) => one !== "is");
  if (name.toLowerCase() !== "code")
    return isSecretOrCardField(name) && !isPlainNumberName(name) && name.toLowerCase() !== "pass";
  return (
    digits.length > 3 &&
    (isSecretOrCardField(`${kind} code`) || /^your$/i.test(kind) || (digits.length > 5 && OF_A_PERSON.test(kind)))
  );
}
