import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { FailedTest } from "../journeys/test-run.ts";
import type { InitOptions } from "../options.ts";
import { projectAt, startOf } from "../project/project.ts";
import { placeOf } from "../start/place.ts";
import { addressLeads } from "./invented-addresses.ts";

const ended = (log: string) => new Failure("not-ready", "", { service: { at: "start" }, log });
const POOR_RESPONSE = new FailedTest("it failed", "", [], [], { sentence: "", lines: [] });
const STAND_IN = "env.BANK_URL ||= await startFakeBank();\nfetch(env.BANK_URL);";

interface Setting {
  readonly files?: Readonly<Record<string, string>>;
  readonly options?: InitOptions;
  readonly noSandbox?: string;
}

/** Returns the `start` and the `dependencies` of each try. */
async function tries(failure: Failure, code: string, { files, options = {}, noSandbox }: Setting = {}) {
  const manifest = '{ "dependencies": { "express": "5" } }';
  const project = projectAt(await temporaryFiles({ "package.json": manifest, "server.js": code, ...files }));
  const start = startOf(project, project.stack ?? expect.unreachable(), []);
  const service = { ...start, project, title: "Express", workers: [], notes: [] };
  const placed = placeOf(options, null, service, "target.yaml") ?? expect.unreachable();
  const given = { name: "shop", caller: {}, ...placed };
  const leads = await addressLeads(failure, given, service, async () => noSandbox ?? null);
  return leads.flatMap(({ changes }) => changes.map((one) => one.given.place));
}

test("a service that cannot listen on an invented host gets the loopback address", async () => {
  const code = "listen(env.SEARCH_HOST, env.SHOP_HTTP_HOST)";
  const [first] = await tries(ended("Error: getaddrinfo ENOTFOUND unset.invalid"), code);
  expect(first).toMatchObject({ start: { env: { SHOP_HTTP_HOST: "127.0.0.1", SEARCH_HOST: "unset.invalid" } } });
});

test("a variable that wants a boolean loses its mock, and one that wants a URL keeps it", async () => {
  const code = "check(env.PLAIN_URL, env.BANK_URL)";
  const [place] = await tries(ended("Error: PLAIN_URL must be one of: true, false"), code);
  expect(JSON.stringify(place)).not.toMatch(/plain/i);
  expect(place).toHaveProperty("dependencies.bank");
  expect(await tries(ended("Error: BANK_URL must be an https URL"), code)).toEqual([]);
});

test("a mock whose guess breaks the test gives way to the service's own stand-in", async () => {
  const [place] = await tries(POOR_RESPONSE, STAND_IN);
  expect(place).toHaveProperty("start.command");
  expect(JSON.stringify(place)).not.toMatch(/bank/i);
});

test.each<[string, string, Setting]>([
  ["the code has no stand-in", "fetch(env.BANK_URL)", {}],
  ["its default is a real server", 'env.BANK_URL ||= "https://bank.example";', {}],
  ["an env file has the address", STAND_IN, { files: { ".env": "BANK_URL=https://bank.example" } }],
  ["the user asked for it", STAND_IN, { options: { dependency: ["bank"] } }],
  ["the sandbox is partly open", STAND_IN, { options: { allow: ["*:443"] } }],
  ["the machine has no sandbox", STAND_IN, { noSandbox: "its kernel is too old" }],
])("the mock stays if %s", async (_, code, setting) => {
  expect(await tries(POOR_RESPONSE, code, setting)).toEqual([]);
});
