/**
 * Runs the server in a container on the host network.
 *
 * Links open during a run, on ports that are not known in advance, and lead to servers that listen only on loopback. A
 * container with its own network cannot publish new ports or reach the host's loopback. A tunnel would turn a
 * connection reset into a different fault. Host networking works on Linux, and is a setting in Docker Desktop.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { Failure, messageOf } from "../../core/fail.ts";
import { dockerRun } from "../containers/docker-run.ts";
import { launch, type StartContext } from "./launch.ts";
import { checkProgram } from "./program.ts";
import { TOXIPROXY_VERSION, type ToxiproxyServer } from "./server.ts";

/** The environment variable that overrides the Toxiproxy image, for example to use a private registry. */
const IMAGE_VARIABLE = "IDEMPROOF_TOXIPROXY_IMAGE";

export function imageIn(env: StartContext["env"]): string {
  return env[IMAGE_VARIABLE] || `ghcr.io/shopify/toxiproxy:${TOXIPROXY_VERSION}`;
}

const ENGINE_MS = 5_000;
/** The timeout for pulling the 20 MB image. */
const PULL_MS = 120_000;

export async function startInDocker(context: StartContext): Promise<ToxiproxyServer> {
  checkProgram("docker", context.env);
  await docker(context, ENGINE_MS, "version");
  const image = imageIn(context.env);
  if (!(await isPresent(context, image))) {
    context.onStep(`pulling ${image}, once`);
    context.onFetch?.(`pulling ${image}, once`);
    await docker(context, PULL_MS, "pull", "--quiet", image);
  }
  return launch(context, {
    origin: "in Docker",
    command: (flags) => {
      const args = ["--network", "host", "--env", "LOG_LEVEL", image, ...flags];
      return dockerRun(context.reaper, { ...context, server: "toxiproxy" }, args);
    },
  });
}

/** Starts Toxiproxy for `--toxiproxy container`. A failure ends the run, because the user asked for a container. */
export async function startOnlyInDocker(context: StartContext): Promise<ToxiproxyServer> {
  try {
    return await startInDocker(context);
  } catch (error) {
    context.signal.throwIfAborted();
    const image = imageIn(context.env);
    throw new Failure(
      "not-ready",
      `--toxiproxy container: ${image} does not run (${messageOf(error)}), expected a Docker engine that has the image or can pull it, and gives containers the network of this machine (Docker Desktop: Settings, Resources, Network, Enable host networking): start Docker, name another image in ${IMAGE_VARIABLE}, or leave --toxiproxy out`,
      { cause: error },
    );
  }
}

async function isPresent(context: StartContext, image: string): Promise<boolean> {
  try {
    await docker(context, ENGINE_MS, "image", "inspect", image);
    return true;
  } catch {
    context.signal.throwIfAborted();
    return false;
  }
}

async function docker({ env, signal }: StartContext, timeout: number, ...args: readonly string[]): Promise<void> {
  try {
    await promisify(execFile)("docker", [...args], { env, signal, timeout });
  } catch (error) {
    throw new Error(reasonOf(error, timeout), { cause: error });
  }
}

function reasonOf(error: unknown, timeout: number): string {
  const { killed, stderr } = error as { killed?: boolean; stderr?: string };
  if (killed) return `the engine took longer than ${timeout / 1_000} s`;
  return stderr?.trim().split("\n").at(-1)?.trim() || "docker failed and gave no reason";
}
