/** Replaces the kubelet in tests. It runs the command of each pod on this machine, and reports its exit code. */
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Ran, runProcess } from "../testing/command.ts";
import type { ControlPlane } from "./control-plane.ts";

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly command: readonly string[];
  readonly args?: readonly string[];
  readonly env: readonly Variable[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly containers: readonly [Container];
    readonly volumes: readonly { readonly name: string; readonly persistentVolumeClaim: { claimName: string } }[];
  };
  readonly status: { readonly phase: string };
}

export interface LocalNode {
  readonly plane: ControlPlane;
  /** The working folder of each pod. It has `bin/idemproof`, and a folder for each volume claim. */
  readonly directory: string;
  /** Wraps `run`, and returns the exit code to report to the cluster. By default, the real exit code is reported. */
  readonly around?: (pod: Pod, run: () => Promise<Ran>) => Promise<number>;
}

/** Runs pods until `work` has ended. */
export async function withPods<Value>(node: LocalNode, work: Promise<Value>): Promise<Value> {
  const started = new Map<string, Promise<void>>();
  let isOver = false;
  const failed = new Promise<never>((_, reject) => {
    const look = async (): Promise<void> => {
      for (; !isOver; await sleep(1_000)) {
        const { items } = JSON.parse(await node.plane.kubectl("get", "pods", "-o", "json")) as { items: Pod[] };
        const waiting = items.filter(
          ({ status, metadata }) => status.phase === "Pending" && !started.has(metadata.name),
        );
        for (const pod of waiting) started.set(pod.metadata.name, runPod(node, pod).catch(reject));
      }
    };
    look().catch(reject);
  });
  try {
    return await Promise.race([work, failed]);
  } finally {
    isOver = true;
    await Promise.all(started.values());
  }
}

async function runPod({ plane, directory, around }: LocalNode, pod: Pod): Promise<void> {
  const [{ name, image, command, args = [], env: variables }] = pod.spec.containers;
  const env = Object.fromEntries(variables.map((variable) => [variable.name, valueIn(pod, variable)]));
  const [program = "", ...words] = [...command, ...args].map((word) =>
    withVolumes(pod, directory, word).replace(/\$\((\w+)\)/g, (whole, variable: string) => env[variable] ?? whole),
  );
  const PATH = [join(directory, "bin"), dirname(process.execPath), "/usr/bin", "/bin"].join(":");
  const run = () => runProcess(program, words, { directory, env: { ...env, PATH } });
  const exitCode = around === undefined ? ((await run()).code ?? 137) : await around(pod, run);
  const terminated = { exitCode, finishedAt: new Date().toISOString().replace(/\.\d+/, "") };
  const containerStatuses = [{ name, image, imageID: "", ready: false, restartCount: 0, state: { terminated } }];
  const status = JSON.stringify({ status: { phase: exitCode === 0 ? "Succeeded" : "Failed", containerStatuses } });
  await plane.kubectl("patch", "pod", pod.metadata.name, "--subresource=status", "--type=merge", "-p", status);
}

function valueIn({ metadata }: Pod, { name, value = "", valueFrom }: Variable): string {
  const path = valueFrom?.fieldRef.fieldPath;
  if (path === undefined) return value;
  const [, kind, key = ""] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path) ?? [];
  const found = path === "metadata.name" ? metadata.name : kind && metadata[kind as "labels" | "annotations"]?.[key];
  if (!found) throw new Error(`${name}: the pod has no ${path}`);
  return found;
}

function withVolumes({ spec }: Pod, directory: string, word: string): string {
  return spec.containers[0].volumeMounts.reduce((text, { name, mountPath }) => {
    const claim = spec.volumes.find((volume) => volume.name === name)?.persistentVolumeClaim.claimName ?? "";
    return text.replaceAll(`${mountPath}/`, `${join(directory, claim)}/`);
  }, word);
}
