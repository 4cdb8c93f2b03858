import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { STATES_PHASE } from "../../model/run/progress.ts";
import { SURVEY_MS_MAX, SurveyLimit } from "./survey-limit.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Whether the survey is ended, if each of these phases takes two thirds of its time. */
function isEndedBy(...phases: string[]): boolean {
  using limit = new SurveyLimit();
  for (const title of phases) {
    limit.beginPhase(title);
    vi.advanceTimersByTime((SURVEY_MS_MAX * 2) / 3);
  }
  return limit.signal.aborted;
}

test("slow repeats end the survey", () => {
  expect(isEndedBy("recording", "baselines")).toBe(true);
});

test("a slow search of states does not, because the snapshot would lose its guards without a word", () => {
  expect(isEndedBy("baselines", STATES_PHASE, STATES_PHASE)).toBe(false);
});

test("the repeats of the next journey have a limit again", () => {
  expect(isEndedBy("baselines", STATES_PHASE, "recording")).toBe(false);
  expect(isEndedBy("baselines", STATES_PHASE, "recording", "baselines")).toBe(true);
});
