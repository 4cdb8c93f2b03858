import { join } from "node:path";
import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { recorded } from "../../journeys/recordings/recorded.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { forJourneys } from "../journeys/journey-variables.ts";
import { FailedTest } from "../journeys/test-run.ts";
import { Output } from "../output.ts";
import { projectAt, startOf } from "../project/project.ts";
import { placeOf } from "../start/place.ts";
import { withObservation } from "./observation.ts";
import { LimitedTest } from "./rate-limit.ts";

const ended = (log: string) =>
  new Failure("not-ready", "", { service: { at: "start", replica: 0, isLate: false }, exitCode: 1, log });

function failedTest(status: number, ...logged: string[]): Failure {
  const reply = { status, headers: {}, body: "" };
  return new FailedTest(
    "it failed",
    "",
    [recorded({ method: "POST", url: "/a", headers: [], body: "", reply })],
    logged,
  );
}

/** Returns the environment variables of each attempt to start a service that always fails with `failure`. */
async function starts(failure: Failure, code: string, sample = "", env: string[] = []) {
  const manifest = { scripts: { start: "node server.js", dev: "node dev.js" }, dependencies: { express: "5" } };
  const directory = await temporaryFiles({
    "package.json": JSON.stringify(manifest),
    "server.js": code,
    ".env.example": sample,
  });
  const [project, options] = [projectAt(directory), { recordCommand: "test", env }];
  const found = startOf(project, project.stack ?? expect.unreachable(), []);
  const service = forJourneys(
    { ...found, withheld: found.optional ?? [], project, title: "Shop", workers: [], notes: [] },
    options,
  );
  const given = {
    name: "shop",
    caller: {},
    directory,
    place: {},
    ...placeOf(options, null, service, "target.yaml"),
  };
  const tried: object[] = [];
  const attempt = async ({ place }: { place: object }) => {
    const { PORT: _, DATABASE_URL: __, ...variables } = mapIn(place, ["start", "env"]);
    tried.push(variables);
    throw failure;
  };
  const output = await Output.at(join(directory, "target.yaml"), null);
  // No change helps, so each one is undone, and the first failure is reported.
  await expect(withObservation(given, service, output, attempt, () => [])).rejects.toBe(failure);
  return tried;
}

const OPTIONAL = "if (process.env.HOOK_URL) send();\nif (process.env.CHAT_API_KEY) chat();";

test("a crash gets no second start for the variables that only warnings name", async () => {
  const log =
    "WARN HOOK_URL is not set\nCHAT_API_KEY is missing, so the chat is disabled\nTypeError: a is not a function";
  expect(await starts(ended(log), OPTIONAL, "FAST=true")).toEqual([{}]);
});

const TWO_ADDRESSES = `${OPTIONAL}\nmail(process.env.MAIL_URL ?? "");`;

test.each([201, 401, 404, 500])("a test that fails after a bare %i gets no second start", async (status) => {
  expect(await starts(failedTest(status), TWO_ADDRESSES, "FAST=true")).toEqual([{}]);
});

test.each([
  ["Error: Please set `GUARD_SECRET` in your environment", ["GUARD_SECRET"]],
  ["Error: mail is not configured", ["MAIL_URL"]],
  ["Error: fast checkout is disabled", ["FAST"]],
  ["Error: sign-up is disabled", []],
  ["TypeError: Invalid URL", []],
  ["ValidationError: TITLE_REQUIRED", []],
])("after the logged %j, init tries %j", async (line, names) => {
  const tried = await starts(failedTest(500, line), TWO_ADDRESSES, "FAST=true");
  expect(tried.flatMap(Object.keys)).toEqual(names);
});

test("a 429 gets one more start, with the limiter off", async () => {
  const failure = new LimitedTest(failedTest(429), undefined, projectAt(await temporaryFiles({})).files);
  const code = `${TWO_ADDRESSES}\nprocess.env.RATE_LIMIT_ENABLED !== "false"`;
  expect(await starts(failure, code)).toEqual([{}, { RATE_LIMIT_ENABLED: "false" }]);
  expect(await starts(failure, TWO_ADDRESSES)).toEqual([{}]);
});

test("a made-up secret goes after a 401, but not after a 500, and never if the user gave it", async () => {
  const [code, secret] = ["sign(process.env.JWT_SECRET)", { JWT_SECRET: TEST_SECRET }];
  expect(await starts(failedTest(401), code)).toEqual([secret, {}]);
  expect(await starts(failedTest(500), code)).toEqual([secret]);
  for (const failure of [failedTest(401), ended("Error: JWT_SECRET must have at least 99 characters")])
    expect(await starts(failure, code, "", [`JWT_SECRET=${TEST_SECRET}`])).toEqual([secret]);
});

test("a variable that the error names gets the value of the project, and a port gets a port", async () => {
  expect(
    (
      await starts(ended("Error: Configuration key app.useQueue does not exist"), "", "USE_QUEUE=false\nTITLE=Tea Shop")
    )[1],
  ).toEqual({
    USE_QUEUE: "false",
    TITLE: "Tea Shop",
  });
  expect((await starts(ended("Error: CHAT_PORT is required"), ""))[1]).toEqual({ CHAT_PORT: "${sharedPort.chatport}" });
  expect(await starts(ended("Error: missing row for SHOP_MODE"), 'process.env.SHOP_MODE ?? "b2b"')).toEqual([{}]);
});

test("a made-up password for mail comes with a user", async () => {
  const [first = {}] = await starts(ended(""), "login(process.env.MAIL_USER, process.env.MAIL_PASSWORD)");
  expect(Object.keys(first)).toEqual(["MAIL_USER", "MAIL_PASSWORD"]);
});

test("an empty secret of a provider stays empty, and a switch against TLS keeps its value", async () => {
  const sample = "GOOGLE_CLIENT_SECRET=\nMAIL_IGNORE_TLS=true";
  expect(await starts(failedTest(401), "use(process.env.GOOGLE_CLIENT_SECRET)", sample)).toEqual([{}]);
});

test("the key of a provider is made up only when the service asks for it", async () => {
  const [code, sample] = ["new Chat(process.env.CHAT_API_KEY)", "CHAT_API_KEY=your-key"];
  expect(await starts(ended("TypeError: a is not a function"), code, sample)).toEqual([{}]);
  for (const failure of [ended("Error: CHAT_API_KEY is required"), ended("Error: Missing API key")])
    expect(await starts(failure, code, sample)).toEqual([{}, { CHAT_API_KEY: TEST_SECRET }]);
});

test.each([
  'Error: "FILE_STORAGE" must be one of [local, s3]',
  "Error: missing FILE_STORAGE: Invalid enum value. Expected 'local' | 's3'",
])("a choice comes from the error %j", async (log) => {
  for (const sample of ["", "FILE_STORAGE=<storage>"])
    expect((await starts(ended(log), "", sample))[1]).toEqual({ FILE_STORAGE: "local" });
});

test("a field that pydantic misses gets a value of its type, and the settings that it prints are not blamed", async () => {
  const log = `pydantic_core._pydantic_core.ValidationError: 1 validation error for Settings
PRODUCTION
  Field required [type=missing, input_value={'JWT_SECRET': 'b801d...0b116a'}, input_type=dict]`;
  const secret = { JWT_SECRET: TEST_SECRET };
  const tried = await starts(ended(log), "sign(process.env.JWT_SECRET)\n    PRODUCTION: bool");
  expect(tried).toEqual([secret, { ...secret, PRODUCTION: "false" }]);
});
