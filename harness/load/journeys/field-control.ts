/** The control for a changed payload that got a replay: does the changed field decide what the request does? */

import { valuesOf } from "../../journeys/play/responses/readings.ts";
import { withChanged } from "./changed-payloads.ts";
import type { JourneyStep } from "./journey.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";
import { growth } from "./sums.ts";
import { User } from "./user.ts";

/**
 * Whether a new user who changes the field gets another effect, or sees the new value in the response. If not, a service
 * may leave the field out of its comparison. Call this after the last reading of the sums.
 */
export async function decidesOutcome(ready: ReadyJourneys, step: JourneyStep, field: string): Promise<boolean> {
  const { journeys, transport, reader, roles, plays } = ready;
  const steps = journeys.find((one) => one.steps.includes(step))?.steps ?? [];
  const user = new User(0);
  for (const earlier of steps.slice(0, steps.indexOf(step))) await user.play(earlier, transport);
  const [before, values] = [await reader.read(), new Set<string>()];
  const change = withChanged(field, (value) => values.add(value));
  const { is, outcome } = await user.send(step, transport, 0, change);
  if (is !== "recorded") return false;
  const moved = growth(step.unit, growth(before, await reader.read()));
  const usual = valuesOf(step.response);
  return (
    [...moved.keys()].some((site) => roles.counts(site) && !plays.late.has(site)) ||
    [...valuesOf(outcome)].some(([name, value]) => values.has(value) && usual.get(name) !== value)
  );
}
