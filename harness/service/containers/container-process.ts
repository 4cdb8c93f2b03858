/**
 * A helper process that starts one container and writes its server's address to a file. It then prints the container's
 * log until the container exits.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { type ContainerRequest, type ContainerResponse, LABEL, REQUEST_VARIABLE } from "./container.ts";
import { type Engine, engine, testcontainers } from "./testcontainers.ts";

/**
 * Check less often than the four times a second of testcontainers, because each check starts a process in the
 * container.
 */
const HEALTH_CHECK = { interval: 500, timeout: 2_000, retries: 1_000 };
const STARTUP_MS = 120_000;

interface Started {
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

const order = JSON.parse(process.env[REQUEST_VARIABLE] ?? "{}") as ContainerRequest;
try {
  const containers = await engine();
  writeFileSync(join(order.directory, "engine-found"), "");
  const { id, ...place } = await start(order, containers);
  answer(place);
  // Wait for the container, because Idemproof treats the exit of this process as the container's exit. The log stream
  // does not keep the process alive, because testcontainers unrefs its connection.
  await containers.getContainer(id).wait();
} catch (error) {
  answer({ reason: messageOf(error) });
  process.exit(1);
}

async function start({ server, label }: ContainerRequest, containers: Engine): Promise<Started> {
  const { image, imageVariable, environment, command, port, readyCommand } = server;
  const { GenericContainer, Wait } = await testcontainers();
  const container = new GenericContainer(image)
    .withEnvironment(environment)
    .withCommand(command)
    .withExposedPorts(port)
    .withHealthCheck({ ...HEALTH_CHECK, test: ["CMD-SHELL", readyCommand] })
    .withWaitStrategy(Wait.forHealthCheck().withStartupTimeout(STARTUP_MS))
    .withLabels({ [LABEL]: label })
    .withLogConsumer((stream) => stream.pipe(process.stdout));
  try {
    const started = await container.start();
    // Use the IPv4 address, because `localhost` may resolve to IPv6, where nothing listens.
    const host = started.getHost().replace(/^localhost$/, "127.0.0.1");
    return { id: started.getId(), host, port: started.getMappedPort(port) };
  } catch (error) {
    if (await hasImage(containers, image)) {
      throw new Error(
        `a container of ${image} does not start (${messageOf(error)}): check the image, or name another one in ${imageVariable}`,
        { cause: error },
      );
    }
    throw new Error(
      `found no image ${image} and could not pull it (${messageOf(error)}): pull it, or name a local image in ${imageVariable}`,
      { cause: error },
    );
  }
}

function hasImage(containers: Engine, image: string): Promise<boolean> {
  const inspected = containers.getImage(image).inspect();
  return inspected.then(Boolean, () => false);
}

/** Writes the file atomically, because Idemproof reads it as soon as it exists. */
function answer(given: ContainerResponse): void {
  replaceFiles([{ path: join(order.directory, "answer.json"), content: JSON.stringify(given) }]);
}
