/** The groups that a run sends: those of the target file. */
import { randomUUID } from "node:crypto";
import type { GroupFile } from "../../model/target/related.ts";
import { requestOf } from "../sending/caller-request.ts";
import type { Stage } from "../stage.ts";
import { membersOf } from "./file-members.ts";
import type { Group, Read } from "./group.ts";

export function groupsOf(stage: Stage): readonly Group[] {
  const { target, sessions, setups } = stage;
  const [caller = ""] = Object.keys(target.file.callers);
  return Object.entries(target.file.related ?? {}).map(([name, { setup = {}, same, inOrder = [], read }]): Group => {
    const kind = same ? "same" : "inOrder";
    return {
      name,
      kind,
      members: membersOf(stage, same ?? inOrder, kind),
      setUp: ({ marker: reference }) =>
        setups.run({ reference, endpoint: name, caller }, setup, `related.${name}.setup`),
      hasSetup: Object.keys(setup).length > 0,
      ...(read && { read: readOf(read, caller, sessions) }),
    };
  });
}

function readOf(read: NonNullable<GroupFile["read"]>, caller: string, sessions: Stage["sessions"]): Read {
  const { ignore = [], ...request } =
    typeof read === "string" ? { method: "GET" as const, path: read.slice("GET ".length), ignore: [] } : read;
  return {
    caller,
    ignore,
    request: ({ marker, values }) => {
      const names = { key: randomUUID(), ...sessions.valuesOf(caller), ...values, operation: marker };
      return requestOf(request, sessions.headersOf(caller), names);
    },
  };
}
