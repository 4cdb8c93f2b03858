import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { projectAt } from "../project/project.ts";
import { placeOf } from "./place.ts";

test("each --worker runs beside the service, and its mock is declared", async () => {
  const project = projectAt(await temporaryFiles({ "server.js": "" }));
  const service = { project, steps: {}, variables: [], workers: [], notes: [], hidden: [], usesStripe: false };
  const options = { start: "node server.js", worker: ["node jobs.js", "node mail.js ${dependency.smtp}"] };
  expect(placeOf(options, null, service, "target.yaml")?.place).toMatchObject({
    start: { beside: { worker: "node jobs.js", "worker-2": "node mail.js ${dependency.smtp}" } },
    dependencies: { smtp: { preset: "smtp" } },
  });
  expect(() => placeOf({ worker: ["x"] }, null, null, "target.yaml")).toThrow("found --worker without --start");
});
