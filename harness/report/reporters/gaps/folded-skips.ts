/** Summarises skipped scenarios in one line, with the target file settings that would enable most of them. */
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { GAP_TOPICS, LEFT_OUT } from "./gap-topics.ts";
import { receiverEntry } from "./receiver-entries.ts";

const ENTRIES_MAX = 3;

export function foldedSkips({ scenarios, starts, watched }: Report): readonly string[] {
  const skipped = scenarios.filter(({ verdict }) => verdict === "skip");
  if (starts !== undefined) {
    // For a client test, lists every skipped scenario, because there are few and there is no target file to change.
    const why = [...new Set(skipped.map(({ reasons }) => reasons[0]))];
    return why.map(
      (reason) => `${skipped.flatMap(({ id, reasons }) => (reasons[0] === reason ? id : [])).join(", ")}: ${reason}`,
    );
  }
  const leftOut = skipped.filter(({ skipKind = "other" }) => LEFT_OUT.includes(skipKind));
  const others = skipped.filter((one) => !leftOut.includes(one));
  const lines = [...new Set(leftOut.map(({ reasons }) => reasons[0]))].map(
    (reason) => `${reason}: ${leftOut.flatMap(({ id, reasons }) => (reasons[0] === reason ? id : [])).join(", ")}`,
  );
  if (others.length === 0) return lines;
  const counts = new Map<string, number>();
  for (const { skipKind = "other" } of others) {
    const named = GAP_TOPICS[skipKind]?.entry;
    const entry = named !== undefined && watched?.isReceiver ? receiverEntry(named) : named;
    if (entry) counts.set(entry, (counts.get(entry) ?? 0) + 1);
  }
  const most = [...counts].sort(([, one], [, other]) => other - one).slice(0, ENTRIES_MAX);
  const entries = most.map(([entry, count]) => `${entry} (${count})`).join(", ");
  const advice = entries === "" ? "" : `; these entries of the target file would enable most of them: ${entries}`;
  return [...lines, `${counted(others.length, "scenario")} skipped${advice}. report.md has every reason`];
}
