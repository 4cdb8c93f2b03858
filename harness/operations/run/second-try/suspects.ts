/**
 * The parts of Idemproof that can break a service, and the setting that turns each off. The proxy variables of
 * `dependencies` always stay, because calls would otherwise reach the real hosts.
 */

import type { TargetFile } from "../../../model/target/target.ts";
import type { ServerOptions } from "../../../service/server-options.ts";
import { databasesOf, namesInStart } from "../../../service/servers.ts";
import { STORES } from "../../../service/stores/list.ts";

export type Parts = Partial<Pick<ServerOptions, "showsChanges" | "usesStoreProxy" | "usesLinks">>;

export interface Suspect {
  /** The environment option that enables this part. */
  readonly option: keyof Parts;
  readonly title: string;
  readonly line: string;
  /** What a run cannot do without this part. */
  readonly loss: string;
}

const TABLES: Suspect = {
  option: "showsChanges",
  title: "the watching of its tables",
  line: "tables: { watch: false }",
  loss: "judges no table, so name the effects with `effects`",
};

const STORE_PROXY: Suspect = {
  option: "usesStoreProxy",
  title: "the store proxy",
  line: "start: { storeProxy: false }",
  loss: "has no interleavings, and no faults between statements",
};

const TOXIPROXY: Suspect = {
  option: "usesLinks",
  title: "Toxiproxy",
  line: "start: { toxiproxy: false }",
  loss: "injects no network faults",
};

/** The parts in use that affect this service. `isWatching` means that the change logs were open when it failed. */
export function suspectsOf(file: TargetFile, used: Parts, isWatching: boolean): readonly Suspect[] {
  const { start, tables } = file;
  if (start === undefined) return [];
  const hasStore = start.compose !== undefined || databasesOf(file, STORES).length > 0;
  return [
    ...(tables?.watch !== false && (hasStore || isWatching) ? [TABLES] : []),
    ...(start.storeProxy !== false && hasStore ? [STORE_PROXY] : []),
    ...(start.toxiproxy !== false && (hasStore || namesInStart(file).has("processor")) ? [TOXIPROXY] : []),
  ].filter(({ option }) => used[option]);
}
