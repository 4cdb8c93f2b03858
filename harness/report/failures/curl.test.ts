import { expect, test } from "vitest";
import type { RunFacts } from "../../model/run/event.ts";
import { curlOf } from "./curl.ts";
import type { ShownAttempt } from "./shown-attempt.ts";

test("curl is told not to expand the brackets of a URL", () => {
  const attempt = { request: { method: "POST", path: "/a?f[a]=1", headers: {}, body: "" }, caller: "a", replica: 0 };
  const run: Partial<RunFacts> = { urls: ["http://localhost:1"], callerHeaders: {} };
  expect(curlOf(attempt as ShownAttempt, run as RunFacts)).toBe("curl -ig -X POST 'http://localhost:1/a?f[a]=1'");
});
