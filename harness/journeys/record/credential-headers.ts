/** Tells which headers say who sends a request. */
import type { JourneyFile } from "../../model/target/journeys.ts";
import { isSecretHeader } from "../../model/text/secret-names.ts";

export function isCredentialHeader(name: string): boolean {
  if (/signature/i.test(name)) return false;
  return isSecretHeader(name) || /^x-.*(tenant|user|account|org|customer|merchant)/i.test(name);
}

/** Also knows the headers that an experiment or the owner has shown to be credentials. */
export function isCredentialOf(
  { callerHeaders = [] }: { readonly callerHeaders?: readonly string[] },
  header: string,
): boolean {
  return isCredentialHeader(header) || callerHeaders.includes(header.toLowerCase());
}

export function userHeadersIn({ userHeaders = {} }: JourneyFile): readonly string[] {
  return Object.keys(userHeaders).flatMap((name) => (userHeaders[name] ? name.toLowerCase() : []));
}
