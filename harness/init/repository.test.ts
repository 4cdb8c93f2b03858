import { expect, test } from "vitest";
import { parse } from "yaml";
import { workflowText } from "./repository.ts";

test("the workflow installs what the service needs and a runner lacks, and uses no cache of a package manager", () => {
  const target = 'start:\n  install: uv sync # or poetry install\n  env: { BROKER: "${amqp}" }';
  const { steps } = parse(workflowText("", "target.yaml", target)).jobs.idemproof;
  expect(steps[1].with).toMatchObject({ "package-manager-cache": false });
  expect(steps.slice(2, 4)).toEqual([
    { run: "pipx install uv" },
    { run: expect.stringMatching(/-y rabbitmq-server$/) },
  ]);
});

test("the workflow runs quickly, and asks for no secret that only a comment names", () => {
  const { steps } = parse(workflowText("", "target.yaml", "start: {} # or ${env:NAME}")).jobs.idemproof;
  expect(steps.at(-2)).toEqual({ run: "npx --no-install idemproof run target.yaml --quick" });
});
