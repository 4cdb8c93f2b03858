/**
 * Chooses the image for relay containers, which forward a stack's connections. On Linux it is an empty image with the
 * host's Node.js mounted, so nothing is downloaded. Where that mount fails, as on macOS, a Node.js image is used.
 */
import { readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { LABEL } from "../containers/container.ts";
import { outputOf } from "../machine/program.ts";
import { type DockerContext, runCommand } from "./docker.ts";
import { hasImage } from "./images.ts";
import type { Service } from "./project.ts";

const IMAGE = "node:22-alpine";
const IMAGE_VARIABLE = "IDEMPROOF_RELAY_IMAGE";
/** A tar archive without entries. */
const EMPTY_ARCHIVE = Buffer.alloc(1024);

export interface RelayImage {
  readonly service: Service;
  /** True if the Docker engine can mount the host's files and run its programs. */
  readonly sharesFiles: boolean;
}

export async function relayImage(context: DockerContext, run: string): Promise<RelayImage> {
  const source = await readFile(new URL("./tunnel.js", import.meta.url), "utf8");
  const command = ["--input-type=module", "--eval", `${source}\nserve();`];
  const chosen = process.env[IMAGE_VARIABLE];
  const own = chosen || process.platform !== "linux" ? null : await ownNode(context, run);
  if (own !== null) return { service: { ...own, command }, sharesFiles: true };
  const image = chosen || IMAGE;
  if (!(await hasImage(context, image))) {
    const what = `pulling ${image} (${IMAGE_VARIABLE} names another image with Node.js)`;
    await runCommand(context, what, ["docker", "pull", image], join(context.logs, "compose-relay.log"));
  }
  return { service: { image, entrypoint: ["node"], command }, sharesFiles: false };
}

/** Returns null if this machine's Node.js does not run in a container. */
async function ownNode(context: DockerContext, run: string): Promise<Service | null> {
  const libraries = [...new Set((await outputOf("ldd", [process.execPath]))?.match(/(?<=\s)\/\S+/g))];
  const files = [process.execPath, ...libraries];
  const path = [...new Set(libraries.map(dirname))].join(":");
  const image = `${run}:relay`;
  const archive = join(context.directory, "empty.tar");
  const log = join(context.logs, "compose-relay.log");
  await writeFile(archive, EMPTY_ARCHIVE);
  await runCommand(
    context,
    "docker import",
    ["docker", "import", "--change", `LABEL ${LABEL}=${run}`, archive, image],
    log,
  );
  const mounts = files.flatMap((file) => ["--mount", `type=bind,source=${file},target=${file},readonly`]);
  const options = ["--rm", "--network=none", `--env=LD_LIBRARY_PATH=${path}`, `--label=${LABEL}=${context.project}`];
  try {
    await runCommand(
      context,
      "Node.js",
      ["docker", "run", ...options, ...mounts, image, process.execPath, "-e", "0"],
      log,
    );
  } catch {
    context.signal.throwIfAborted();
    return null;
  }
  const volumes = files.map((file) => ({ type: "bind", source: file, target: file, read_only: true }));
  return { image, entrypoint: [process.execPath], environment: { LD_LIBRARY_PATH: path }, volumes };
}
