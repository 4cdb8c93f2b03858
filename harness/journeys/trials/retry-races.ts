/** A retry after an error may take over the key by statements that no clean play has. A second retry races with those. */

import { trialOf } from "../../plan/trials/trial-steps.ts";
import { failAt } from "../play/play-steps.ts";
import type { Phase } from "./journey-route.ts";
import { effectPoint } from "./keys/key-experiments.ts";
import { handlerOf } from "./own-trials.ts";
import type { HeardPoint } from "./plans/route-plans.ts";

const POINTS_MAX = { quick: 2, whole: 6 };

export const tryRetryRaces: Phase = async ({ request, run }, { isQuick }) => {
  const { name, plays } = run;
  const at = request.onceBy && !run.hasFailed("duplicate-race") ? await effectPoint(run) : undefined;
  if (at?.statement === undefined) return;
  const fault = { id: at.kind === "call" ? "call-failed" : "write-refused", at } as const;
  const failing = { do: "fail", member: name, fault } as const;
  let heard: readonly HeardPoint[] = [];
  await plays.send(trialOf("clean", [failing]), async (play) => {
    if (!(await failAt(play, failing)) || play.open.length === 0) return;
    await plays.target.settle(plays.quietMs);
    plays.target.gate.reset();
    await play.send([name], 0);
    heard = [...plays.target.gate.heard];
  });
  const usual = (await handlerOf(run, name)).points.map((one) => one.at.statement?.name);
  const own = heard.filter(
    ({ at: one }) => one.kind === "write" && !one.isLate && !usual.includes(one.statement?.name),
  );
  for (const point of own.slice(0, POINTS_MAX[isQuick ? "quick" : "whole"])) {
    const race = { do: "overtake", members: [name, name], at: point.at } as const;
    // A takeover may spare a completed key, and still take one that is in progress.
    for (const step of [race, { ...race, untilPassed: true } as const])
      await run.try(trialOf("fault", [failing, step]));
  }
};
