import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const SERVER = `const pool = new (require("pg").Pool)({ connectionString: process.env.URL }).on("error", () => {});
const pay = () => pool.query("insert into payments values (5)");
const serve = async ({ method }, response) => response.end(String(method === "POST" && (await pay())));
pool.query("create table if not exists payments (amount int)").then(() => require("http").createServer(serve).listen(process.env.PORT, "127.0.0.1"));
//# sourceMappingURL=server.map`;

// The value is split, because a history also has the lines of code around a failure.
const PYTHON_SERVER = `import http.server, os, sqlite3
db = sqlite3.connect(os.environ["FILE"])
db.execute("create table if not exists payments (amount int, card text)")
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200); self.end_headers()
    def do_POST(self):
        with db:
            db.execute("select * from payments where card = 'hid" "den-' || ?", ["card"]).fetchall()
            db.execute("insert into payments values (5, null)")
        self.do_GET()
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()`;

const NODE = { URL: "${postgres}", NODE_PATH: join(import.meta.dirname, "../../../node_modules") };
const SQLITE = { FILE: "${scratch}/pay.sqlite3" };

async function run(start: object, env: object = NODE, routes: object = { "POST /pay": "once" }) {
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify({
      name: "pay",
      start: { ...start, env: { ...env, PORT: "${port}" }, ready: "GET /", replicas: 1, sandbox: true },
      journeys: { smoke: { command: "node smoke.cjs", routes } },
    }),
    "smoke.cjs": 'fetch(process.env.IDEMPROOF_URL + "/pay", { method: "POST" });',
    "server.cjs": SERVER,
    "server.ts": `// One more line.\n${SERVER}`,
    "server.map": JSON.stringify({ version: 3, sources: ["server.ts"], names: [], mappings: "AACA;AACA;AACA;AACA" }),
    "server.py": PYTHON_SERVER,
  });
  const options = { directory, env: { GITHUB_ACTIONS: "true" } };
  return { directory, ...(await idemproof(["run", ".", "--quick", "--bail"], options)) };
}

test("a failure names the line in the user's source, also with --bail, in its annotation, and from its history", async () => {
  const { directory, stdout, stderr } = await run({ command: "node server.cjs" });
  const line = /code +server\.ts:3, called from server\.ts:4/;
  expect(stdout).toMatch(line);
  expect(stderr).toContain("::error file=server.ts,line=3,title=");
  const marked = `> 3 | ${SERVER.split("\n")[1]?.trim().slice(0, 40)}`;
  expect(stdout.replace(/\| +/g, "| ")).toContain(marked);
  await writeFile(join(directory, "server.ts"), "edited\n".repeat(9));
  const stored = await idemproof(["check", "reports/latest"], { directory });
  expect(stored.stdout).toMatch(line);
  expect(stored.stdout.replace(/\| +/g, "| ")).toContain(marked);
});

test("a service that does not start with the hook runs without, and the run says so", async () => {
  // The process must load the hook before it fails. Otherwise the hook is no suspect, and there is no second start.
  const command = `node -e 'process.env.IDEMPROOF_LINES ? process.exit(1) : require("./server.cjs")'`;
  const { code, stdout, stderr } = await run({ command });
  expect(code, stderr).toBe(1);
  expect(stderr).toContain("did not start with the hook that finds lines of code, so it runs without");
  expect(stdout).toContain("insert into payments");
  expect(stdout).not.toContain("server.ts");
});

test("a failure with SQLite shows its statements with their lines and results, and without their values", async () => {
  const { directory, stdout } = await run({ command: "python3 server.py" }, SQLITE);
  expect(stdout).toMatch(/select \* from payments where card = \? \|\| \? +→ no row +server\.py:9/);
  expect(stdout).toMatch(/code +server\.py:10/);
  expect(stdout).not.toContain("SQLite is not shown");
  expect(await readFile(join(directory, "reports/latest/history.ndjson"), "utf8")).not.toContain("hidden-");
});

test.each([
  ["names its line", true, /runs again: .*\(server\.py:10\)/],
  ["has no line with start.lines: false", false, /runs again: (?!.*server\.py)/],
])("the question about a repeat %s", async (_, lines, question) => {
  expect((await run({ command: "python3 server.py", lines }, SQLITE, {})).stdout).toMatch(question);
});
