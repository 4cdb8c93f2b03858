import { expect, test } from "vitest";
import { type Caller, ownCommand } from "./own-command.ts";

const called = (program: string, env: Caller["env"] = {}): string =>
  ownCommand("run", { program, directory: "/home/ann/shop/api", env });

test("a project that has the package installed uses npx, in its subfolders too", () => {
  expect(called("/home/ann/shop/node_modules/.bin/idemproof")).toBe("npx idemproof run");
});

test("a program from the cache of npx is named by its path, because npx would download another one", () => {
  const program = "/home/ann/.npm/_npx/1a2b/node_modules/.bin/idemproof";
  const env = { PATH: "/home/ann/.npm/_npx/1a2b/node_modules/.bin:/usr/bin" };
  expect(called(program, env)).toBe("node /home/ann/.npm/_npx/1a2b/node_modules/.bin/idemproof run");
});

test("a program on PATH is named without its folder", () => {
  expect(called("/opt/node/bin/idemproof", { PATH: "/opt/node/bin:/usr/bin" })).toBe("idemproof run");
});

test("in a checkout, the command is the one of npm or the path of the program", () => {
  expect(called("/home/ann/idemproof/dist/harness/cli/main.js")).toBe(
    "node /home/ann/idemproof/dist/harness/cli/main.js run",
  );
  expect(called("/home/ann/idemproof/dist/harness/cli/main.js", { npm_lifecycle_event: "start" })).toBe("npm start --");
});
