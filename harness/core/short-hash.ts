import { hash } from "node:crypto";

/** Eight hexadecimal digits that are the same in every run. They name a text, and do not keep it secret. */
export function shortHash(text: string): string {
  return hash("sha256", text, "hex").slice(0, 8);
}
