import { expect, test } from "vitest";
import { parse } from "yaml";
import { ProjectFiles } from "../../detect/source/project-files.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { jobProposals } from "./job-commands.ts";

async function proposed(files: Record<string, string>): Promise<string> {
  const place = { start: { migrate: ".venv/bin/python3 manage.py migrate" } };
  return jobProposals(new ProjectFiles(await temporaryFiles(files)), {
    journeys: { smoke: { command: "true" } },
    place,
  });
}

test("the commands of Django, npm, cron, and Kubernetes are proposed only as comments", async () => {
  const text = await proposed({
    "manage.py": "",
    "shop/management/commands/expire_orders.py": "",
    "shop/management/commands/createsuperuser.py": "",
    "package.json": JSON.stringify({ scripts: { "cron:bills": "x", "test:cron": "x", start: "x" } }),
    crontab: "MAILTO=ops\n# 0 0 * * * old\n*/5 * * * * node remind.js >> /var/log/cron 2>&1\n@reboot serve",
    "k8s/job.yaml": `kind: CronJob\nspec: { jobTemplate: { spec: { template: { spec: { containers: [{ command: [sh, -c], args: ["a\\nb"] }] } } } } }`,
    "k8s/template.yaml": "kind: CronJob\n{{- if .Values.on }}\nspec: *missing",
  });
  expect(parse(text)).toBeNull();
  expect(parse(text.slice(text.indexOf("# jobs:")).replace(/^# /gm, "")).jobs).toEqual([
    ".venv/bin/python3 manage.py expire_orders",
    "npm run cron:bills",
    "node remind.js",
    "sh -c 'a\nb'",
  ]);
});

test("a project without such a command gets no line", async () => {
  expect(await proposed({ "package.json": "{" })).toBe("");
});
