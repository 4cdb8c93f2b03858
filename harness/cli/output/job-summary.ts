/** Writes the summary of a CI job. */
import { appendFile, stat } from "node:fs/promises";
import { messageOf } from "../../core/fail.ts";

/**
 * Appends to the file that GitHub shows on the job's page. A write error is only printed, because it must not change
 * the verdict.
 */
export async function writeJobSummary(markdown: string): Promise<void> {
  const file = process.env["GITHUB_STEP_SUMMARY"];
  if (!file) return;
  try {
    const { size } = await stat(file).catch(() => ({ size: 0 }));
    await appendFile(file, cutToFit(markdown, SUMMARY_BYTES_MAX - size));
  } catch (error) {
    console.error(`idemproof: the job's summary was not written (${messageOf(error)})`);
  }
}

/** Above 1,024 KiB for one step, GitHub drops the whole summary. The reports of several runs may share it. */
const SUMMARY_BYTES_MAX = 1_000_000;
const REST = "\nThe rest does not fit into a job summary. All of it is in report.md of this run.\n";

/** Cuts before a heading, so that no table and no block of code is left open. */
function cutToFit(markdown: string, bytesMax: number): string {
  if (Buffer.byteLength(markdown) <= bytesMax) return markdown;
  const room = bytesMax - Buffer.byteLength(REST);
  if (room <= 0) return "";
  const start = Buffer.from(markdown).subarray(0, room).toString("utf8");
  const end = start.lastIndexOf("\n## ");
  return `${start.slice(0, end < 0 ? start.indexOf("\n") : end)}\n${REST}`;
}
