import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";
import { STORES } from "../stores/list.ts";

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

test("a worker gets free ports of its own, and the URL of the first replica", async () => {
  const env = { PORT: "${port}", METRICS_PORT: "${port.metrics}", API_URL: "http://127.0.0.1:${port}/v1" };
  const mailer = 'echo "$PORT $METRICS_PORT $API_URL" > ${scratch}/a; mv ${scratch}/a ${scratch}/b; exec sleep 600';
  const seed = `until test -e \${scratch}/b; do sleep 0.1; done; cat \${scratch}/b; read own metrics url < \${scratch}/b
    test "$own" -ne $PORT && test "$metrics" -ne $METRICS_PORT && test "$url" = $API_URL`;
  await expect(open({ env, seed, beside: { mailer } })).resolves.toBeUndefined();
});

test("a test that fails after a worker has ended names the worker first", async () => {
  const start = { command: SERVER, env: { PORT: "${port}", DB: "${postgres}" }, ready: "GET /health", replicas: 1 };
  const beside = { mailer: "echo Error: no queue; exit 1" };
  const file = { name: "shop", start: { ...start, beside }, journeys: { smoke: { command: "sleep 1; exit 1" } } };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(file) });
  const { stderr } = await idemproof(["run", "target.yaml", "--quick"], { directory });
  expect(stderr).toMatch(
    /start\.beside\.mailer ended with exit code 1.*\n.*no queue[\s\S]*After that, journeys\.smoke/,
  );
});
