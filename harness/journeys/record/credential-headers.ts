/** Tells which headers say who sends a request. */
import { isSecretHeader } from "../../model/target/secret-names.ts";

export function isCredentialHeader(name: string): boolean {
  if (/signature/i.test(name)) return false;
  return isSecretHeader(name) || /^x-.*(tenant|user|account|org|customer|merchant)/i.test(name);
}
