/** The gaps in watching the stores that can affect a verdict. `omitted` describes the same gaps in sentences. */

import { isListed, listItem, type UnreadWrite, type WatchGaps } from "./writes.ts";

export function gapsIn(watches: readonly { readonly gaps?: WatchGaps }[]): Required<WatchGaps> {
  const all = watches.flatMap(({ gaps }) => gaps ?? []);
  return {
    stores: [...new Set(all.flatMap(({ stores = [] }) => stores))],
    unread: all.flatMap(({ unread = [] }) => unread),
    unseen: [...new Set(all.flatMap(({ unseen = [] }) => unseen))],
    missesWrites: all.some((one) => one.missesWrites),
    isStreamLost: all.some((one) => one.isStreamLost),
  };
}

export function unreadWriteText({ table, command }: UnreadWrite): string {
  return `what ${command} wrote to ${table} could not be read. If it is no effect, or if \`effects\` reads it, add ${listItem(table)} to tables.ignore`;
}

/** Describes the writes that could not be read. Each prevents a pass, unless its table is ignored. */
export function unreadWriteReasons({ unread = [] }: WatchGaps, ignored: readonly string[]): readonly string[] {
  return [...new Set(unread.filter((one) => !isListed(ignored, one)).map(unreadWriteText))];
}

/** Describes the written tables that no change log shows. An effect may repeat there, unless they are ignored. */
export function unseenTableReasons({ unseen = [] }: WatchGaps, ignored: readonly string[]): readonly string[] {
  return unseen
    .filter((table) => !isListed(ignored, { table }))
    .map(
      (table) =>
        `the service writes to ${table}, whose changes Idemproof cannot see: read them with \`effects\`. If they are no effects, add ${listItem(table)} to tables.ignore`,
    );
}

export function unwatchedStoreText(store: string): string {
  return `writes to ${store} are not watched`;
}

/** Explains that effects may be in an unwatched store. Returns null if all known stores are watched. */
export function unwatchedStoreReason({ stores = [] }: WatchGaps): string | null {
  if (stores.length === 0) return null;
  return `${stores.map(unwatchedStoreText).join(", and ")}: read the effects there with \`effects: { command: … }\``;
}
