import { expect, test } from "vitest";
import { projectAt, startOf } from "../../detect/project/project.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { retractions } from "./init-guesses.ts";
import type { InitOptions } from "./init-options.ts";
import { placeOf } from "./init-place.ts";

const SCRIPTS = {
  start: "node dist/server.js",
  dev: "nodemon src/server.js",
  migrate: "node up.js",
  seed: "node seed.js",
};
const FILES = {
  "package.json": JSON.stringify({ scripts: SCRIPTS, dependencies: { express: "5", dotenv: "16" } }),
  "src/server.js": "process.env.ALLOWED_ORIGINS, process.env.MONGO_URL",
  ".env.example": "ALLOWED_ORIGINS=http://localhost:3000\nMONGO_URL=mongodb://localhost/shop",
};
const NO_LIST = 'replica 0 ended:\nerror parsing value for field "allowed_origins"';
const NO_SEED = "start.prepare (npm run seed) ended with exit code 9";

/** The `start` of each try. */
async function tries(text: string, files = {}, options: InitOptions = {}) {
  const directory = await temporaryFiles({ ...FILES, ...files });
  const project = projectAt(directory);
  if (project.stack === null) throw new Error("found no project");
  const service = { ...startOf(project, project.stack, []), project, title: "Express", workers: [], notes: [] };
  const { place = {} } = placeOf(options, null, service, null, "target.yaml") ?? {};
  const given = { name: "shop", place, caller: {}, directory };
  return retractions(text, given, service).map((one) => mapIn(one.given.place, ["start"]));
}

test("a made-up value that the failure names is left out", async () => {
  const [start] = await tries(NO_LIST);
  expect(start?.["env"]).toHaveProperty("MONGO_URL");
  expect(start?.["env"]).not.toHaveProperty("ALLOWED_ORIGINS");
});

test("a value stays if the user gave it, or if it keeps the service from an env file or a server", async () => {
  expect(await tries(NO_LIST, {}, { env: ["ALLOWED_ORIGINS=mine"] })).toEqual([]);
  expect(await tries(NO_LIST, { ".env": "ALLOWED_ORIGINS=https://shop.example" })).toEqual([]);
  expect(await tries("replica 0 ended:\nMONGO_URL does not resolve")).toEqual([]);
});

test("only a prepare that init proposed is left out", async () => {
  expect((await tries(NO_SEED)).map((start) => "prepare" in start)).toEqual([false]);
  expect(await tries(NO_SEED, {}, { prepare: "./mine" })).toEqual([]);
});

test("the next script follows a command without its file, but not one without a package", async () => {
  const missing = (name: string) => tries(`replica 0 ended:\nError: Cannot find module '${name}'`);
  expect(await missing("/shop/dist/server.js")).toMatchObject([{ command: "exec node src/server.js" }]);
  expect(await missing("express")).toEqual([]);
});
