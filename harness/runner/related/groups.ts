/** The groups that a run sends: those of the target file. */
import { randomUUID } from "node:crypto";
import { type GroupFile, kindOfGroup, memberNamesOf } from "../../model/target/related.ts";
import type { Setup } from "../../model/target/setup.ts";
import { requestOf } from "../sending/caller-request.ts";
import type { Stage } from "../stage.ts";
import { membersOf } from "./file-members.ts";
import type { Group, Read } from "./group.ts";

export function groupsOf(stage: Stage): readonly Group[] {
  const { target, sessions, setups } = stage;
  const { file } = target;
  return Object.entries(file.related ?? {}).map(([name, group]): Group => {
    const { setup = {}, read, winners } = group;
    const kind = kindOfGroup(file, group);
    const members = membersOf(stage, memberNamesOf(group), kind);
    const [caller = ""] = Object.keys(file.callers);
    const place = `${kind !== "race" && members.some((one) => one.name === name) ? "operations" : "related"}.${name}.setup`;
    const setUp = (reference: string, operation: string) =>
      setups.run({ reference, endpoint: name, caller }, setup, place, operation);
    return {
      name,
      kind,
      members,
      async setUp({ marker, plan }) {
        if (plan.kind === "idle") return {};
        const values = await setUp(marker, marker);
        if (kind !== "scheduled" || makesSeveral(setup)) return values;
        const second = Object.entries(await setUp(marker, `${marker}-2`));
        return { ...values, ...Object.fromEntries(second.map(([step, value]) => [`${step} 2`, value])) };
      },
      hasSetup: Object.keys(setup).length > 0,
      ...(read && { read: readOf(read, caller, sessions) }),
      ...(winners !== undefined && { winners }),
    };
  });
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
