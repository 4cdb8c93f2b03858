import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { InitOptions } from "../options.ts";
import { projectAt } from "../project/project.ts";
import type { Service } from "../start/service.ts";
import { forJourneys } from "./journey-variables.ts";

test("the service gets a committed signing key of the tests, but no untracked key and no login of a third party", async () => {
  const cwd = await temporaryFiles({
    ".env.ci": "JWT_PRIVATE_KEY=own\nSMTP_PASSWORD=real\nPAYPAL_SECRET=real",
    ".env.test": "SESSION_SECRET=real",
  });
  execFileSync("sh", ["-c", "git init --quiet && git add --force .env.ci"], { cwd });
  const variables = ["JWT_PRIVATE_KEY", "SMTP_PASSWORD", "PAYPAL_SECRET", "SESSION_SECRET"].map((name) => ({
    name,
    value: "guess",
  }));
  const service = forJourneys(
    { project: projectAt(cwd), variables } as unknown as Service,
    { recordCommand: "npm test" } as InitOptions,
  );
  expect(service.variables.map(({ value }) => value)).toEqual(["own", "guess", "guess", "guess"]);
});
