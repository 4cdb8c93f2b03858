import { join } from "node:path";
import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { OtherPort } from "../../service/replicas/other-port.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { Output } from "../output.ts";
import { projectAt, startOf } from "../project/project.ts";
import type { Given } from "../proposal/proposal.ts";
import { placeOf } from "../start/place.ts";
import { withObservation } from "./observation.ts";

const FILES = {
  "package.json": '{ "scripts": { "start": "node app.js" }, "dependencies": { "express": "5" } }',
  "app.js": "log(process.env.LOG_FORMAT);\napp.listen(3006)",
  ".env.example": "LOG_FORMAT=json\nLOG_LEVEL=info",
};
const ERROR = "Error: LOG_FORMAT does not suit LOG_LEVEL";

const failed = (log: string, exitCode?: number) =>
  new Failure("not-ready", log, { service: { at: "start", replica: 0, isLate: !exitCode }, exitCode, log });

/** Each start after the first fails with `later`. */
async function recovered(first: Failure, later: Failure | ((given: Given) => Failure)) {
  const directory = await temporaryFiles(FILES);
  const project = projectAt(directory);
  const start = startOf(project, project.stack ?? expect.unreachable(), []);
  const service = { ...start, project, title: "Shop", workers: [], notes: [] };
  const { place = {} } = placeOf({}, null, service, "target.yaml") ?? {};
  const tries: Given[] = [];
  const failureOf = typeof later === "function" ? later : () => later;
  const attempt = (given: Given) => Promise.reject(tries.push(given) === 1 ? first : failureOf(given));
  const output = await Output.at(join(directory, "target.yaml"), null);
  const failure = await withObservation({ name: "shop", place, caller: {} }, service, output, attempt, () => []).catch(
    (error: Failure) => error,
  );
  return { failure, tries };
}

test("a change after which the command cannot run does not hide the first error", async () => {
  const { failure } = await recovered(failed(ERROR, 1), failed("sh: 1: cross-env: not found", 127));
  expect(failure.message).toBe(ERROR);
});

test("a start that took too long gets one more try with the same error, and less time", async () => {
  const { tries } = await recovered(failed(ERROR), failed(ERROR));
  expect(tries.map(({ shortReadyMs }) => shortReadyMs)).toEqual([undefined, 20_000]);
});

test("an error that init has repaired is not shown as the first error", async () => {
  const fixedPort = new OtherPort({ host: "127.0.0.1", port: 3006 }, {}, 0);
  const { failure } = await recovered(fixedPort, new Failure("not-ready", "the test failed"));
  expect(failure.message).toBe("the test failed");
});

test("init does not return to settings that have failed", async () => {
  const errors = ["TypeError: LOG_FORMAT is wrong", "Error: a format is required"] as const;
  const failureOf = ({ place }: Given) => failed(errors["LOG_FORMAT" in mapIn(place, ["start", "env"]) ? 0 : 1], 1);
  const { tries } = await recovered(failed("Error: CHAT_ROOM is required", 1), failureOf);
  const plans = tries.map(({ place }) => JSON.stringify(Object.entries(mapIn(place, ["start", "env"])).sort()));
  expect(plans).toEqual([...new Set(plans)]);
});
