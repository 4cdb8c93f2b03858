import { expect, test } from "vitest";
import { parse } from "yaml";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { jobProposals } from "./job-commands.ts";
import { notATarget } from "./survey-run.ts";

async function proposed(files: Record<string, string>): Promise<string> {
  const place = { start: { migrate: ".venv/bin/python3 manage.py migrate" } };
  return jobProposals(new ProjectFiles(await temporaryFiles(files)), {
    journeys: { smoke: { command: "true" } },
    place,
  });
}

/** The jobs of a target file in which the user has uncommented the proposals. */
function uncommented(proposals: string) {
  const text = `name: shop
start: { command: "serve \${port}", ready: GET / }
journeys:
  smoke: { command: "true" }
${proposals.replace(/^# (?=journeys| +-)/gm, "")}`;
  return parseTarget(parse(text), ".", notATarget, "journeys").file.journeys?.["smoke"]?.jobs;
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
  expect(uncommented(text)).toEqual([
    ".venv/bin/python3 manage.py expire_orders",
    "npm run cron:bills",
    "node remind.js",
    "sh -c 'a\nb'",
  ]);
});

test.each([
  [{}, ".venv/bin/python3 -c 'from shop.tasks import expire; expire()'"],
  [{ "manage.py": "" }, ".venv/bin/python3 manage.py shell -c 'from shop.tasks import expire; expire()'"],
])("a task of Celery beat is proposed as a call of its function, beside %j", async (files, command) => {
  const text = await proposed({
    ...files,
    "shop/settings.py": `CELERY_BEAT_SCHEDULE = {"a": {"task": "shop.tasks.expire"}, "b": {"task": "celery.backend_cleanup"}}`,
    "shop/tasks.py": "@app.task\ndef expire(): pass",
    "cmd/send-reminders/main.go": "",
    "cmd/server/main.go": "",
  });
  expect(uncommented(text)).toEqual([command, "go run ./cmd/send-reminders"]);
});

test("a project without such a command gets no line", async () => {
  expect(await proposed({ "package.json": "{" })).toBe("");
});
