/** The sentence that introduces the command for resuming an unfinished run. Each report format adds the command. */
import { counted } from "../../core/counted.ts";
import type { Report } from "../report.ts";

export function resumeText({ routes = [] }: Report): string {
  const leftMs = routes.reduce((sum, one) => sum + (one.leftMs ?? 0), 0);
  // Show short times in seconds, because rounding them to a minute would overstate them several times.
  const time =
    leftMs < 90_000
      ? counted(10 * Math.ceil(leftMs / 10_000), "second")
      : counted(Math.round(leftMs / 60_000), "minute");
  return `To play the open trials${leftMs > 0 ? `, in about ${time}` : ""}:`;
}
