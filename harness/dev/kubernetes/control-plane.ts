/** A real etcd, API server, and job controller on loopback. There is no node, so pods stay Pending. */
import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { vi } from "vitest";
import { freePort } from "../../service/network/port.ts";
import { runProcess } from "../testing/command.ts";

const START = { timeout: 90_000, interval: 500 };

export class ControlPlane implements AsyncDisposable {
  readonly #directory: string;
  readonly #processes: ChildProcess[] = [];

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Starts the cluster. Its `tests` namespace enforces the `restricted` policy, which rejects pods that may run as
   * root, for example.
   */
  static async start(): Promise<ControlPlane> {
    const plane = new ControlPlane(await mkdtemp(join(tmpdir(), "idemproof-kubernetes-")));
    try {
      await plane.#start();
      return plane;
    } catch (error) {
      await plane[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Makes kubectl use this cluster and no other. */
  get env(): Readonly<Record<string, string>> {
    return { KUBECONFIG: join(this.#directory, "kubeconfig"), KUBECACHEDIR: join(this.#directory, "cache") };
  }

  /** Throws if kubectl fails. */
  async kubectl(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await runProcess("kubectl", args, { env: this.env });
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}`);
    return stdout;
  }

  async #start(): Promise<void> {
    const [client, peer, port] = [await freePort(), await freePort(), await freePort()];
    const etcd = `http://127.0.0.1:${client}`;
    await this.#writeCredentials(port);
    this.#spawn("etcd", [
      ...["--data-dir=etcd", "--unsafe-no-fsync", `--listen-peer-urls=http://127.0.0.1:${peer}`],
      ...[`--listen-client-urls=${etcd}`, `--advertise-client-urls=${etcd}`],
    ]);
    this.#spawn("kube-apiserver", [
      ...[`--etcd-servers=${etcd}`, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1"],
      ...[`--secure-port=${port}`, "--endpoint-reconciler-type=none", "--cert-dir=."],
      ...["--token-auth-file=tokens", "--authorization-mode=RBAC", "--service-account-issuer=test"],
      ...["--service-account-key-file=account.key", "--service-account-signing-key-file=account.key"],
    ]);
    await vi.waitFor(() => this.kubectl("get", "--raw=/readyz"), START);
    this.#spawn("kube-controller-manager", [
      ...["--kubeconfig=kubeconfig", "--controllers=job,serviceaccount", "--leader-elect=false", "--secure-port=0"],
    ]);
    await this.kubectl("create", "namespace", "tests");
    await this.kubectl("label", "namespace", "tests", "pod-security.kubernetes.io/enforce=restricted");
    await vi.waitFor(() => this.kubectl("get", "serviceaccount", "default"), START);
  }

  async #writeCredentials(port: number): Promise<void> {
    const token = randomUUID();
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority": "apiserver.crt" };
    const files = {
      tokens: `${token},admin,1,system:masters\n`,
      "account.key": privateKey.export({ type: "pkcs1", format: "pem" }),
      kubeconfig: JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name: "test", cluster }],
        users: [{ name: "test", user: { token } }],
        contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace: "tests" } }],
        "current-context": "test",
      }),
    };
    for (const [name, text] of Object.entries(files)) await writeFile(join(this.#directory, name), text);
  }

  #spawn(program: string, args: readonly string[]): void {
    this.#processes.push(spawn(program, args, { cwd: this.#directory, stdio: "ignore" }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#processes.filter((one) => one.exitCode === null && one.signalCode === null)) {
      child.kill("SIGKILL");
      await once(child, "close");
    }
    await rm(this.#directory, { recursive: true, force: true });
  }
}
