/** Records each journey of the target file, and makes a group of each of its requests that writes. */
import { RestorableTarget } from "../checkpoints/restorable-target.ts";
import type { RelatedStep } from "../related/group-run.ts";
import type { TrialTools } from "../related/trial.ts";
import { playChosen } from "./chosen-trials.ts";
import { JourneyRun } from "./journey-run.ts";
import { TestFailure } from "./record-test.ts";

export async function runJourneys({ only, isQuick }: RelatedStep, tools: TrialTools): Promise<void> {
  const { stage, scenario } = tools;
  await using target = await RestorableTarget.open(stage);
  const restless = await target.listen();
  const start = await target.checkpoint();
  const extent = { isQuick: isQuick ?? false, triedJobs: new Set<string>() };
  for (const [index, [name, file]] of Object.entries(stage.target.file.journeys ?? {}).entries()) {
    if (index > 0) await target.restore(start, { restarts: true });
    const journey = new JourneyRun(tools, target, name, file);
    if (restless.length > 0)
      journey.omitted.add(`not compared, because they change without a request: ${restless.join(", ")}`);
    try {
      if (only === undefined) await journey.run(extent, () => true);
      else {
        await journey.withRestarts(await journey.record((request) => request.name === only.group));
        for (const route of journey.routes.values())
          if (!route.run.facts.notTested) await playChosen(route, only.trials);
      }
    } finally {
      for (const route of journey.routes.values())
        stage.journal.record({ type: "related", at: stage.now(), scenario, group: journey.recordOf(route, !only) });
    }
    if (only === undefined && journey.routes.size === 0) {
      const fix =
        target.unrestored[0] ??
        "give the service a store of the run, such as ${postgres} in start.env, and let the test create something";
      throw new TestFailure(
        "not-ready",
        `journeys.${name}: no request of the test wrote to a store or called a dependency: ${fix}`,
      );
    }
  }
  // A recipe records the test again in this environment.
  await target.restore(start);
}
