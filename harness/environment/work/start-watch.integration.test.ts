import { join } from "node:path";
import { expect, test } from "vitest";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { STORES } from "../../stores/list.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";

const SERVER = `exec ${process.execPath} ${join(import.meta.dirname, "../../dev/testing/observed-server.js")}`;

async function open(start: Readonly<Record<string, unknown>>): Promise<void> {
  const folder = await writeTargetFolder(await temporaryFiles({}), {
    start: { command: SERVER, env: { PORT: "${port}" }, replicas: 1, ...start },
  });
  await using _ = await Environment.open(await readTarget(folder), {
    stores: STORES,
    stage: "calm",
    usesLinks: false,
    endsAtOtherPort: true,
    logs: join(folder, "logs"),
    secrets: [],
    signal: new AbortController().signal,
    onStep: () => undefined,
  });
}

test("a command beside the replicas that the shell cannot run ends the wait for a replica", async () => {
  await expect(open({ command: "exec sleep 600", beside: { broker: "exec ./missing" } })).rejects.toThrow(
    /^start\.beside\.broker ended with exit code 127; its last lines:\n.*missing/,
  );
});

test("a worker that keeps failing ends the wait for the seed", async () => {
  await expect(open({ seed: "sleep 600", beside: { mailer: "echo no queue; exit 1" } })).rejects.toThrow(
    /^start\.beside\.mailer keeps failing, and last ended with exit code 1; its last lines:\n.*no queue/,
  );
});

test("a worker that fails once does not end the start", async () => {
  const mailer = "test -e ${scratch}/once || { touch ${scratch}/once; exit 1; }; touch ${scratch}/up; exec sleep 600";
  const seed = "until test -e ${scratch}/up; do sleep 0.1; done";
  await expect(open({ seed, beside: { mailer } })).resolves.toBeUndefined();
});
