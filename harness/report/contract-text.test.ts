import { expect, test } from "vitest";
import type { ReplaySettings } from "../model/run/replay-settings.ts";
import { contractText } from "./contract-text.ts";

test("the title of a contract says what differs from its profile, and names no file that does not exist", () => {
  const recipe = { source: { kind: "direct" } } as ReplaySettings;
  expect(contractText({ contract: "ietf-07 with its own key", recipe })).toBe("ietf-07, with keys sent without quotes");
  expect(contractText({ contract: "ietf-07 with its own key, leaseMs with its own key", recipe: null })).toBe(
    "ietf-07, with its own key, leaseMs",
  );
});
