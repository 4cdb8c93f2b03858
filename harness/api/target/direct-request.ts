/**
 * Parses the request of a `--url` run as `init` does. Detects a form or JSON body, the location of the idempotency key,
 * and secrets.
 */

import { isPattern } from "../../core/field.ts";
import { parseJson } from "../../core/json.ts";
import { withoutCredentials } from "../../http/curl/credentials.ts";
import { type KeyPlace, placeInWords } from "../../http/samples/key-place.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import { contracts } from "../../model/contracts/list.ts";
import { DEFAULT_PROFILE } from "../../model/target/harm-only.ts";
import type { Headers } from "../../model/target/operation.ts";
import { keepSecret } from "../../model/target/secrets.ts";
import { isFormText, keyIn, withBody, withoutKey } from "../../operations/detect/given-request.ts";
import type { DirectOptions } from "./direct-options.ts";

/**
 * Shorter secrets are not redacted. Otherwise a password such as `test` would be removed from every text with that
 * word.
 */
const SECRET_CHARACTERS_MIN = 8;

interface DirectRequest {
  readonly request: Written;
  /** The user's headers, without the key header. */
  readonly headers: Headers;
  /** Where the request carries its idempotency key. Absent if that is the contract's default location. */
  readonly placement?: KeyPlace;
}

export function directRequest(given: Sample, options: DirectOptions): DirectRequest {
  const { outcome = [], contract = DEFAULT_PROFILE, effects = "", otherRequest = "" } = options;
  const type = Object.entries(given.headers).find(([name]) => name.toLowerCase() === "content-type")?.[1];
  // Does not parse a form if `--outcome` has a pattern, because a pattern matches the raw text.
  const mayBeForm = (type === undefined || /x-www-form-urlencoded/i.test(type)) && !outcome.some(isPattern);
  const read = mayBeForm && isFormText(given.body) ? withBody({ ...given, headers: {} }, given.body) : given;
  const key = keyIn({ ...read, headers: given.headers });
  const usual = contracts.find(({ id }) => id === contract)?.key.placement;
  const sample = key === null ? read : withoutKey(read, key);
  keepSecretsOf(sample);
  for (const path of [effects, otherRequest]) keepSecretsOf({ ...sample, path, body: "" });
  const { method, path, body, isForm } = sample;
  const keyHeader = [key, usual].map((place) => place && placeInWords(place)).find(Boolean);
  return {
    request: { method, path, ...(isForm ? { form: parseJson(body) } : options.body !== undefined && { body }) },
    headers: Object.fromEntries(
      Object.entries(given.headers).filter(([header]) => placeInWords({ header }) !== keyHeader),
    ),
    ...(key && usual && placeInWords(key) !== placeInWords(usual) && { placement: key }),
  };
}

function keepSecretsOf(sample: Sample): void {
  const { moved } = withoutCredentials({ ...sample, headers: {} }, {});
  keepSecret(moved.map(({ value }) => value).filter(({ length }) => length >= SECRET_CHARACTERS_MIN));
}
