import { expect, test } from "vitest";
import { unwokenJobs } from "./unwoken-jobs.ts";

test.each([
  ["main.go", "time.Sleep(24 * time.Hour)", true],
  ["main.go", "time.NewTicker(time.Second)", false],
  ["main.go", "// time.Sleep(time.Hour)", false],
  ["Bills.java", "@Scheduled(fixedDelay = 60_000)", true],
  ["Bills.java", "@Scheduled(fixedDelay = 1_000)", false],
  ["beat.py", '"schedule": crontab(hour=0),', true],
])("in %s, `%s` is a slow schedule: %s", (path, text, isListed) => {
  expect(unwokenJobs([{ path, text }]).map(({ route }) => route)).toEqual(isListed ? [`JOB schedule in ${path}`] : []);
});
