/** Skipped scenarios as one line that names the entries of the target file that would enable most of them. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";
import { receiverEntry } from "./receiver-entries.ts";

/** Reasons name entries such as `operations.<name>.slow`, `contract.leaseMs`, or `${postgres}`. */
const ENTRY =
  /operations\.<name>\.\w+|callers\.<name>\.\w+|contract(?:\.\w+)+|\$\{\w+\}|\bstart\.\w+|(?<=\()(?:callers|start)\b/g;
const ENTRIES_MAX = 3;
const LEFT_OUT = /^left out, because/;

export function foldedSkips({ scenarios, starts, watched }: Report): readonly string[] {
  const skipped = scenarios.filter(({ verdict }) => verdict === "skip");
  if (starts !== undefined) {
    // A client has few scenarios, and no target file.
    const why = [...new Set(skipped.map(({ reasons }) => reasons[0]))];
    return why.map(
      (reason) => `${skipped.flatMap(({ id, reasons }) => (reasons[0] === reason ? id : [])).join(", ")}: ${reason}`,
    );
  }
  const leftOut = skipped.filter(({ reasons }) => LEFT_OUT.test(reasons[0] ?? ""));
  const others = skipped.filter((one) => !leftOut.includes(one));
  const lines = [...new Set(leftOut.map(({ reasons }) => reasons[0]))].map(
    (reason) => `${reason}: ${leftOut.flatMap(({ id, reasons }) => (reasons[0] === reason ? id : [])).join(", ")}`,
  );
  if (others.length === 0) return lines;
  const counts = new Map<string, number>();
  for (const { reasons } of others) {
    const named = [...new Set(reasons[0]?.match(ENTRY) ?? [])];
    const usable = watched?.isReceiver ? named.flatMap((entry) => receiverEntry(entry) ?? []) : named;
    for (const entry of usable) counts.set(entry, (counts.get(entry) ?? 0) + 1);
  }
  const most = [...counts].sort(([, one], [, other]) => other - one).slice(0, ENTRIES_MAX);
  const entries = most.map(([entry, count]) => `${entry} (${count})`).join(", ");
  const advice = entries === "" ? "" : `; these entries of the target file would enable most of them: ${entries}`;
  return [...lines, `${counted(others.length, "scenario")} skipped${advice}. report.md has every reason`];
}
