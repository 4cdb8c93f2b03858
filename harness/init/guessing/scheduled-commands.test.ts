import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { scheduledJobsIn } from "../project/scheduled-jobs.ts";
import { pythonStack } from "../project/stacks/python-stack.ts";
import { scheduledCommands } from "./scheduled-commands.ts";

const projectOf = async (files: Record<string, string>) => new ProjectFiles(await temporaryFiles(files));

test("a script of the crontab is a scheduled run with a PUT as its setup, and no migration", async () => {
  const files = await projectOf({
    "requirements.txt": "fastapi",
    "app.py": "app = FastAPI()",
    "bill.py": 'if __name__ == "__main__":\n    migrate()\n    bill()',
    crontab: "0 * * * * cd /srv/shop && .venv/bin/python /srv/shop/bill.py >> /var/log/bill 2>&1",
  });
  const put = givenCandidate({ method: "PUT", path: "/leases/B-1", headers: {}, body: '{"rent":5}' }, null);
  const proposed = (isAlone: boolean) =>
    scheduledCommands({ name: "shop", place: { start: {} }, caller: {} }, [put], files, isAlone);
  expect(pythonStack(files)?.migrate).toBeUndefined();
  expect(proposed(true)).toMatchObject([
    {
      command: ".venv/bin/python3 bill.py",
      sample: { ownSetup: { item: { request: { method: "PUT", path: "/leases/${operation}" } } } },
    },
  ]);
  expect([true, false].map((isAlone) => proposed(isAlone)[0]?.whyOff)).toEqual([undefined, expect.any(String)]);
});

test("only a program of the project that ends is a scheduled job", async () => {
  const files = await projectOf({
    "package.json": JSON.stringify({ scripts: { remind: "node remind.js", cron: "node clock.js" } }),
    "remind.js": "await remind();",
    "clock.js": "setInterval(remind, 1000);",
    "README.md": "*/5 * * * * npm run remind\n@daily pg_dump shop > /backups/shop\n@daily node /opt/other.js",
  });
  expect(scheduledJobsIn(files)).toEqual([{ place: "README.md", script: "remind.js", command: "node remind.js" }]);
});

test("a route that the crontab calls is a scheduled run, with the secret of the test", async () => {
  const files = await projectOf({
    "server.js": 'app.post("/sweep", sweep);',
    crontab: '@hourly curl -X POST https://shop.example/sweep -H "x-cron-token: $TOKEN"',
  });
  const put = givenCandidate({ method: "PUT", path: "/leases/B-1", headers: {}, body: "{}" }, null);
  const given = { name: "shop", place: { start: { env: { TOKEN: "t" } } }, caller: {} };
  expect(scheduledCommands(given, [put], files, true)).toMatchObject([
    { line: "POST /sweep", sample: { path: "/sweep", headers: { "x-cron-token": "t" } } },
  ]);
});
