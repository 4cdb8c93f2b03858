/** The sentence that introduces the command for resuming an unfinished run. Each report format adds the command. */
import { counted } from "../../core/counted.ts";
import type { Report } from "../report.ts";

export function resumeText({ routes = [] }: Report): string {
  const leftMs = routes.reduce((sum, one) => sum + (one.leftMs ?? 0), 0);
  return `To play the open trials${leftMs > 0 ? `, in about ${counted(Math.ceil(leftMs / 60_000), "minute")}` : ""}:`;
}
