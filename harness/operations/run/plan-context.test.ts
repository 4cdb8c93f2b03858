import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../../dev/testing/command.ts";
import { richTarget } from "../../dev/testing/plan-contexts.ts";
import { Failpoints } from "../../service/failpoints.ts";
import { alreadyRunning } from "../../service/running-target.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { planContextOf } from "./plan-context.ts";

const size = { seed: 1, rounds: 1, samples: 1, concurrency: 10 };
const scenario = { id: "any", title: "", requirement: "", exercises: [], plan: () => [] };

test("a plan knows of the reference target's operations what the target file says", async () => {
  const target = await readTarget(join(PROJECT, "targets", "reference", "target.yaml"));
  await using failpoints = await Failpoints.open();
  const running = { ...alreadyRunning(target.file), urls: [new URL("http://127.0.0.1:1")], failpoints };
  const { endpoints, callers, bursts } = planContextOf(target, running, size, scenario);
  expect(endpoints.filter(({ hasSetup }) => hasSetup).map(({ name }) => name)).toEqual(["capture"]);
  expect({ endpoints: endpoints.filter(({ hasSetup }) => !hasSetup), callers, bursts }).toEqual({
    endpoints: richTarget.endpoints.map((endpoint) => ({
      ...endpoint,
      isSigned: false,
      hasList: false,
      hasSetup: false,
      canShareText: false,
      delivery: null,
      work: undefined,
    })),
    callers: richTarget.callers,
    bursts: richTarget.bursts,
  });
});
