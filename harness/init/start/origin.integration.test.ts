import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../service/network/port.ts";
import { isVacant } from "./origin.ts";

test("an address on this machine is vacant while nothing listens there", async () => {
  const port = await freePort();
  expect(await isVacant(`http://localhost:${port}`)).toBe(true);
  await using server = createServer((socket) => socket.destroy());
  await once(server.listen(port, "127.0.0.1"), "listening");
  expect(await isVacant(`http://localhost:${port}`)).toBe(false);
});

test("beside a project, the refusal of another host offers --request", async () => {
  const directory = await temporaryFiles({ Procfile: "web: ./server" });
  const { code, stderr } = await idemproof(["init", "--yes", "--", "curl", "api.invalid/orders", "-d", "a=5"], {
    directory,
  });
  expect(code).toBe(2);
  expect(stderr).toMatch(/--allow-host api\.invalid\n.*--request 'POST \/orders'/);
});

test("a curl line starts the project, and its rate limit is named", async () => {
  const server = `require("node:http").createServer(({ method }, response) => {
    response.writeHead(method === "GET" ? 200 : 429, { "retry-after": "5" }).end(process.env.THROTTLE_HITS);
  }).listen(process.env.PORT, "127.0.0.1");`;
  const directory = await temporaryFiles({ "package.json": "{}", "server.js": server });
  const curl = ["curl", `localhost:${await freePort()}/orders`, "-d", "amount=5"];
  const args = ["init", "--yes", "--skip-database-check", "--env", "DATABASE_URL=none", "--", ...curl];
  const { stderr } = await idemproof(args, { directory });
  expect(stderr).toMatch(/so init starts this project.*got 429.*THROTTLE_HITS.*wrote a draft/s);
  expect(await readFile(join(directory, "target.yaml"), "utf8")).toMatch(/POST \/orders.*node server\.js/s);
}, 120_000);
