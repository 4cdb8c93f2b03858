import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

test("if only a compose file starts the project, and Docker is missing, init also offers --start", async () => {
  const directory = await temporaryFiles({
    "compose.yaml": 'services: { api: { build: ".", ports: ["8000:8000"] } }',
    Dockerfile: "FROM scratch",
  });
  const env = { DOCKER_HOST: `unix://${directory}/docker.sock` };
  const { code, stderr } = await idemproof(["init", "--yes", "--record-command", "true"], { directory, env });
  expect(stderr).toMatch(
    /only compose.yaml .* found no (package testcontainers|Docker engine).*add --start '<command>'/s,
  );
  expect(code).toBe(2);
});
