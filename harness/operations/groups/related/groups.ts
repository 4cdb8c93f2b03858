/** Builds the groups of related messages to test: those in the target file, plus pairs of scheduled operations. */
import { randomUUID } from "node:crypto";
import { requestOf } from "../../../http/setup-request.ts";
import { type GroupFile, type GroupOutline, kindOfGroup, memberNamesOf } from "../../../model/target/related.ts";
import type { Setup } from "../../../model/target/setup.ts";
import type { Stage } from "../../run/stage.ts";
import type { Group, Read } from "../group.ts";
import { membersOf } from "./file-members.ts";
import { pairsOf, unpairedWith } from "./scheduled-pairs.ts";

interface Declared extends GroupOutline, Pick<GroupFile, "read" | "winners"> {
  /** The names of the group's members. */
  readonly names: readonly string[];
  readonly setup: Setup;
  /** The key of the setup in the target file. */
  readonly place: string;
}

/** Pairs of scheduled operations come first, because they leave no item due, and no fault has left a lock yet. */
export function groupsOf(stage: Stage, isQuick = false): readonly Group[] {
  const { file } = stage.target;
  const declared = Object.entries(file.related ?? {}).map(([name, group]): Declared => {
    const kind = kindOfGroup(file, group);
    const names = memberNamesOf(group);
    const place = `${kind !== "race" && names.includes(name) ? "operations" : "related"}.${name}.setup`;
    return { ...group, setup: group.setup ?? {}, name, kind, names, place };
  });
  const scheduled = declared.filter(({ kind }) => kind === "scheduled");
  const pairs = pairsOf(scheduled, isQuick);
  const overlapped = pairs.flatMap(({ one, other, obstacle }) =>
    obstacle === null ? { ...one, name: `${one.name}+${other.name}`, names: [...one.names, ...other.names] } : [],
  );
  return [...overlapped, ...declared].map((one) => ({
    ...groupOf(stage, one),
    omitted: unpairedWith(one.name, pairs),
  }));
}

function groupOf(stage: Stage, { name, kind, names, place, setup, read, winners }: Declared): Group {
  const { target, sessions, setups } = stage;
  const [caller = ""] = Object.keys(target.file.callers);
  const setUp = (reference: string, operation: string) =>
    setups.run({ reference, endpoint: name, caller }, setup, place, operation);
  // A pair gets only one item. Two items could be processed by its members in different orders, which no clean sequence
  // matches.
  const needsSecondItem = kind === "scheduled" && names.length === 1 && !makesSeveral(setup);
  return {
    name,
    kind,
    members: membersOf(stage, names, kind),
    async setUp({ marker, plan }) {
      if (plan.kind === "idle") return {};
      const values = await setUp(marker, marker);
      if (!needsSecondItem) return values;
      const second = Object.entries(await setUp(marker, `${marker}-2`));
      return { ...values, ...Object.fromEntries(second.map(([step, value]) => [`${step} 2`, value])) };
    },
    hasSetup: Object.keys(setup).length > 0,
    ...(read && { read: readOf(read, caller, sessions) }),
    ...(winners !== undefined && { winners }),
  };
}

function makesSeveral(setup: Setup): boolean {
  const routes = Object.values(setup).map(({ request, command }) => command ?? `${request.method} ${request.path}`);
  return new Set(routes).size < routes.length;
}

function readOf(read: NonNullable<GroupFile["read"]>, caller: string, sessions: Stage["sessions"]): Read {
  const {
    ignore = [],
    count = [],
    ...request
  } = typeof read === "string"
    ? { method: "GET" as const, path: read.slice("GET ".length), ignore: [], count: [] }
    : read;
  return {
    caller,
    ignore,
    count,
    request: ({ marker, values }) => {
      const names = { key: randomUUID(), ...sessions.valuesOf(caller), ...values, operation: marker };
      return requestOf(request, sessions.headersOf(caller), names);
    },
  };
}
