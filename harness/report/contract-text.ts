/** The contract of a report for people. Its id lists every key that the target file sets. */
import { partsOfContractId } from "../model/target/contract.ts";

export function contractText(id: string): string {
  const { profile, own } = partsOfContractId(id);
  // Each receiver has its own place for the id, even if its file has no `contract`.
  const isPlainReceiver = own.join() === "key" && (profile === "webhook" || profile.startsWith("queue"));
  return own.length === 0 || isPlainReceiver ? profile : `${profile}, adjusted by the target file`;
}
