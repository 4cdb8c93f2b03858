// @module-tag python
// @module-tag git
import { execFileSync } from "node:child_process";
import { chmod, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { runWorkflowJob } from "../../dev/testing/workflow-job.ts";

/** The timeout is long, because the test installs the package. */
const BUSY_MACHINE_MS = 600_000;

/** This migration is slow enough for its result to be cached. */
const MIGRATE = `import os, pathlib, sqlite3, time
with sqlite3.connect(os.environ["DATA"]) as db:
    for file in sorted(pathlib.Path("migrations").iterdir()):
        db.executescript(file.read_text())
time.sleep(2)
`;
const SERVER = `import os, sqlite3
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Orders(BaseHTTPRequestHandler):
    def do_GET(self, status=200):
        self.send_response(status)
        self.send_header("content-length", "0")
        self.end_headers()

    def do_POST(self):
        try:
            with sqlite3.connect(os.environ["DATA"], timeout=10) as db:
                db.execute("insert or ignore into orders (key) values (?)", [self.headers["idempotency-key"]])
        except sqlite3.Error:
            return self.do_GET(503)
        self.do_GET(201)

ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
`;
const SMOKE = `import os, urllib.request, uuid
headers = {"idempotency-key": str(uuid.uuid4())}
urllib.request.urlopen(urllib.request.Request(os.environ["IDEMPROOF_URL"] + "/orders", b"", headers))
`;
const TARGET = `name: orders
start:
  sandbox: true
  toxiproxy: false
  install: test -d .venv || python3 -m venv --without-pip .venv
  migrate: .venv/bin/python migrate.py
  command: exec .venv/bin/python server.py
  env: { PORT: "\${port}", DATA: "\${scratch}/orders.db" }
  ready: GET /
journeys:
  smoke: { command: python3 smoke.py }
tables: { on: "sqlite://\${scratch}/orders.db" }
`;

test(
  "the workflow passes in fresh clones of a Python project, and a pull request reuses the migration of the night",
  async () => {
    const directory = await temporaryFiles({
      "target.yaml": TARGET,
      ".python-version": "",
      "migrations/1.sql": "create table orders (id integer primary key, key text unique);",
      "migrate.py": MIGRATE,
      "server.py": SERVER,
      "smoke.py": SMOKE,
    });
    const git = (...words: readonly string[]): string =>
      execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.com", ...words], {
        cwd: directory,
      }).toString();
    const commit = (): string => git("add", "--all") + git("commit", "--message", "Change");
    git("init", "--quiet", "--initial-branch=main");
    commit();

    const { code, stderr } = await idemproof(["init", "--ci"], { directory });
    expect(code, stderr).toBe(0);
    expect(git("status", "--porcelain", "-uall")).toBe(
      "?? .github/idemproof.tgz\n?? .github/workflows/idemproof.nightly.yml\n?? .github/workflows/idemproof.yml\n",
    );

    const folder = await temporaryFiles({});
    await chmod(folder, 0o755);
    const run = (job: string) => runWorkflowJob(directory, job, { folder, temporary: join(folder, "temporary") });
    commit();
    await run("shard");
    expect(await run("nightly")).toMatch(/^PASS +1 route/m);

    git("switch", "--quiet", "--create", "change");
    await writeFile(join(directory, "server.py"), SERVER.replace("timeout=10", "timeout=20"));
    commit();
    expect(await run("idemproof")).toMatch(/the migration is reused.*^PASS +1 route/ms);
  },
  BUSY_MACHINE_MS,
);
