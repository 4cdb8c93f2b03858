/** A write that a store has made, and whose value the run could not read. It prevents a pass. */
import { isListed, listItem } from "./writes.ts";

/** For `omitted`. Histories have it, so it must not change. */
export function unreadWriteText(table: string, command: string): string {
  return `what ${command} wrote to ${table} could not be read. If it is no effect, or if \`effects\` reads it, add ${listItem(table)} to tables.ignore`;
}

/** Those of these sentences that name such a write, unless its table is ignored. */
export function unreadWritesIn(omitted: readonly string[], ignored: readonly string[]): readonly string[] {
  return omitted.filter((sentence) => {
    const [, table] = /^what \S+ wrote to (.+?) could not be read\. /.exec(sentence) ?? [];
    return table !== undefined && !isListed(ignored, { table });
  });
}
