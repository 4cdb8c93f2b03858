import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { projectAt } from "../project.ts";

const FLASK = "flask --app app:app run --port ${port}";
const BIND = "--bind 127.0.0.1:${port}";

async function commandsOf(files: Readonly<Record<string, string>>) {
  const project = { "requirements.txt": "flask\ngunicorn\nwaitress", "app.py": "app = Flask(__name__)", ...files };
  const { command = "", otherCommands = [] } = projectAt(await temporaryFiles(project)).stack ?? {};
  return [command, ...otherCommands].map((one) => one.replace(".venv/bin/", ""));
}

test.each([
  [{ Procfile: "web: gunicorn -w 4 -b 0.0.0.0:$PORT app:app" }, `gunicorn app:app ${BIND} -w 4`],
  [{ Procfile: "web: gunicorn app:app --workers=$N --daemon" }, `gunicorn app:app ${BIND} --threads 20`],
  [
    { Procfile: 'web: flask db upgrade && TOKEN=secret gunicorn --user app "app:make()" --threads ${THREADS:-8}' },
    `gunicorn 'app:make()' ${BIND} --threads 8`,
  ],
  [
    { Dockerfile: 'CMD ["waitress-serve", "--port=80", \\\n "--threads=6", "app:app"]' },
    "waitress-serve --listen=127.0.0.1:${port} --threads=6 app:app",
  ],
  [{ Dockerfile: "CMD gunicorn -w 4 elsewhere:app" }, `gunicorn app:app ${BIND} --threads 20`],
])("the production server of %j comes before the development server", async (files, command) => {
  expect(await commandsOf(files)).toEqual([command, FLASK]);
});

test("a server of the standard library is found with an empty list of packages", async () => {
  const code = "import os, sqlite3\nHTTPServer(address, Api).serve_forever()";
  const { stack } = projectAt(await temporaryFiles({ "requirements.txt": "", "app.py": code }));
  expect(stack).toMatchObject({
    command: expect.stringMatching(/python3? app.py$/),
    libraries: expect.stringContaining("sqlite"),
  });
});

test("a server that the project does not install is not proposed", async () => {
  expect(await commandsOf({ "requirements.txt": "flask", Procfile: "web: gunicorn app:app" })).toEqual([FLASK]);
});
