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
  expect(unwokenJobs([{ path, text }], []).map(({ route }) => route)).toEqual(
    isListed ? [`JOB schedule in ${path}`] : [],
  );
});

test("a schedule that the hook has found is not listed, but a command hides no other schedule", () => {
  const files = [
    { path: "app.py", text: 'scheduler.add_job(remind, "interval", minutes=10)' },
    { path: "main.go", text: "time.Sleep(time.Hour)" },
  ];
  expect(unwokenJobs(files, ["remind in app.py", "./expire"])).toMatchObject([{ route: "JOB schedule in main.go" }]);
});

test("each task of Celery beat is listed until a command names it", () => {
  const text = `app.conf.beat_schedule = {
    "a": {"task": "shop.tasks.expire", "schedule": 3600},
    # "b": {"task": "shop.tasks.old", "schedule": 3600},
    "c": {"task": "shop.tasks.bill", "schedule": crontab(hour=0)}}`;
  const listed = unwokenJobs([{ path: "beat.py", text }], ["python -c 'from shop.tasks import bill; bill()'"]);
  expect(listed).toMatchObject([{ route: "JOB shop.tasks.expire" }]);
});
