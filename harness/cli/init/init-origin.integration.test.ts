import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../environment/port.ts";
import { argumentsOf } from "./init-arguments.ts";
import { isVacant } from "./init-origin.ts";

test("an address on this machine is vacant while nothing listens there, unless --url names the service", async () => {
  const port = await freePort();
  const words = await argumentsOf(["curl", `localhost:${port}/orders`, "-d", "amount=5"], {});
  expect(await isVacant(words, {})).toBe(true);
  expect(await isVacant(words, { url: [`http://localhost:${port}`] })).toBe(false);
  await using server = createServer((socket) => socket.destroy());
  await once(server.listen(port, "127.0.0.1"), "listening");
  expect(await isVacant(words, {})).toBe(false);
});

test("beside a project, the refusal of another host offers --request", async () => {
  const directory = await temporaryFiles({ Procfile: "web: ./server" });
  const { code, stderr } = await idemproof(["init", "--yes", "--", "curl", "api.invalid/orders", "-d", "a=5"], {
    directory,
  });
  expect(code).toBe(2);
  expect(stderr).toMatch(/--allow-host api\.invalid\n.*--request 'POST \/orders'/);
});
