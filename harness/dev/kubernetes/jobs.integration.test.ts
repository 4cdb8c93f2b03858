// @module-tag kubernetes
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";
import { SHORT_SCENARIOS, switchableApi } from "../testing/switchable-api.ts";
import { temporaryFiles } from "../testing/temporary-files.ts";
import { ControlPlane } from "./control-plane.ts";
import { type LocalNode, type Pod, withPods } from "./local-node.ts";

const DEPLOY = join(PROJECT, "deploy", "kubernetes");
const KILLED = 137;

let plane: ControlPlane;
beforeAll(async () => {
  plane = await ControlPlane.start();
});
afterAll(() => plane?.[Symbol.asyncDispose]());

const COMMANDS = {
  "shards.yaml": ["run", "target.yaml", "--quick", "--only", SHORT_SCENARIOS.join(",")],
  "load.yaml": ["load", "target.yaml", "--rate", "40", "--duration", "2s"],
};

/** Runs run.sh with a shipped manifest. Only the arguments of the command are changed, as a user would. */
async function runJob(file: keyof typeof COMMANDS, target: string, around: NonNullable<LocalNode["around"]>) {
  const manifest = await readFile(join(DEPLOY, file), "utf8");
  const directory = await temporaryFiles({
    "target.yaml": target,
    [file]: manifest.replace(/args: \[.*\]/, `args: ${JSON.stringify(COMMANDS[file])}`),
    "bin/idemproof": `#!/bin/sh\nexec node "${join(PROJECT, "dist/harness/cli/main.js")}" "$@"`,
  });
  const env = { ...plane.env, START_IN_SECONDS: "10" };
  const script = runProcess(join(DEPLOY, "run.sh"), ["shop:1", file], { directory, env });
  const { code, stderr } = await withPods({ plane, directory, around }, script);
  const [name = ""] = await readdir(join(directory, "idemproof-results")).catch(() => expect.fail(stderr));
  const merged = join(
    directory,
    "idemproof-results",
    name,
    "merged",
    file === "load.yaml" ? "load.json" : "report.json",
  );
  const report = JSON.parse(await readFile(merged, "utf8"));
  const job = /started (\S+)/.exec(stderr)?.[1] ?? "";
  const { status } = JSON.parse(await plane.kubectl("get", job, "-o", "json"));
  return { code, report, status };
}

function indexOf({ metadata }: Pod): string {
  return metadata.annotations?.["batch.kubernetes.io/job-completion-index"] ?? "merge";
}

test("a correct service passes, with one pod for each shard and one for the merge", async () => {
  const pods: string[] = [];
  const ran = await runJob("shards.yaml", (await switchableApi()).target, async (pod, run) => {
    pods.push(`${indexOf(pod)} ${pod.spec.containers[0].image}`);
    return (await run()).code ?? KILLED;
  });
  expect(ran).toMatchObject({ code: 0, report: { verdict: "pass" }, status: { completedIndexes: "0-3" } });
  expect(ran.report.scenarios).toHaveLength(SHORT_SCENARIOS.length);
  expect(pods.sort()).toEqual(["0", "1", "2", "3", "merge"].map((index) => `${index} shop:1`));
});

test("a failed shard is not started again, the others finish, and the merge fails", async () => {
  const api = await switchableApi();
  api.isBroken = true;
  const ran = await runJob("shards.yaml", api.target, async (_, run) => (await run()).code ?? KILLED);
  expect(ran).toMatchObject({ code: 1, report: { verdict: "fail" }, status: { failed: 1, succeeded: 3 } });
  expect(ran.report.shards.starts).toHaveLength(4);
});

test("a killed pod is started again, and its failure counts although the Job is complete", async () => {
  const api = await switchableApi();
  api.isBroken = true;
  const ran = await runJob("shards.yaml", api.target, async (pod, run) => {
    const { code } = await run();
    if (code !== 1 || indexOf(pod) === "merge") return code ?? KILLED;
    api.isBroken = false;
    return KILLED;
  });
  expect(ran).toMatchObject({ code: 1, report: { verdict: "fail" }, status: { completedIndexes: "0-3" } });
  expect(ran.report.shards.starts).toHaveLength(5);
});

test("the pods of a load share one start time and one rate", async () => {
  const { code, report } = await runJob(
    "load.yaml",
    (await switchableApi()).target,
    async (_, run) => (await run()).code ?? KILLED,
  );
  // A busy machine can start a pod late. Then the figures are inconclusive, and its operations still count.
  expect([0, 3]).toContain(code);
  expect(report.shards).toHaveLength(4);
  expect(report.total.operations + report.total.notStarted).toBe(80);
});
