/**
 * Creates the network, volumes, and containers of a stack with testcontainers, and starts none of them. It is a process
 * of the reaper, so that Compose ends before the cleanup begins.
 */
import { basename, dirname } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { testcontainers } from "../testcontainers.ts";

const [, , file = "", project = ""] = process.argv;
// The reaper removes the stack. Ryuk would need an image of its own.
process.env["TESTCONTAINERS_RYUK_DISABLED"] = "true";
process.env["TMPDIR"] = dirname(file);
try {
  const { DockerComposeEnvironment } = await testcontainers();
  await new DockerComposeEnvironment(dirname(file), basename(file))
    .withProjectName(project)
    .withClientOptions({ commandOptions: ["--no-start"] })
    .up();
  process.exit(0);
} catch (error) {
  console.error(messageOf(error));
  process.exit(1);
}
