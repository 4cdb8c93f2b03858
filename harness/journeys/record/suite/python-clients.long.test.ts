// @module-tag python
// @module-tag linux
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { idemproof, PROJECT, runProcess } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../report/report.ts";

const VENV = join(PROJECT, "node_modules", ".cache", "suite-venv");
const PACKAGES =
  "django==5.2.* djangorestframework==3.16.* flask==3.1.* flask-wtf==1.2.* fastapi==0.115.* httpx uvicorn psycopg[binary] pytest pytest-mock";

/** Each application reads a balance and writes it back, without a lock. */
const WALLET = `import os, psycopg
def spend():
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("update wallets set balance = %s", [db.execute("select balance from wallets").fetchone()[0] - 5])
def fill():
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("create table if not exists wallets (id int primary key, balance int); delete from wallets; insert into wallets values (1, 100)")
`;

const DJANGO = {
  "settings.py": `import os
SECRET_KEY, ROOT_URLCONF, ALLOWED_HOSTS = os.environ["SECRET_KEY"], "urls", ["127.0.0.1"]
INSTALLED_APPS = ["django.contrib." + one for one in ("auth", "contenttypes", "sessions")] + ["rest_framework.authtoken"]
MIDDLEWARE = ["django.contrib.sessions.middleware.SessionMiddleware", "django.middleware.csrf.CsrfViewMiddleware", "django.contrib.auth.middleware.AuthenticationMiddleware"]
DATABASES = {"default": dict(ENGINE="django.db.backends.postgresql", HOST="127.0.0.1", PORT=os.environ["DB_PORT"], NAME="idemproof", USER="postgres")}`,
  "urls.py": `from django.contrib.auth.decorators import login_required
from django.contrib.auth.models import Group
from django.http import HttpResponse
from django.urls import path
from rest_framework import authentication as kinds, decorators, permissions
def join(request, name):
    if not Group.objects.filter(name__startswith=name).exists():
        Group.objects.create(name=name + str(__import__("time").time_ns()))
    return HttpResponse()
def api(kind):
    guarded = decorators.permission_classes([permissions.IsAuthenticated])(lambda request, name: join(request, name))
    return decorators.api_view(["POST"])(decorators.authentication_classes([kind])(guarded))
urlpatterns = [path("", lambda _: HttpResponse()), path("form/<name>", login_required(join)),
    path("token/<name>", api(kinds.TokenAuthentication)), path("session/<name>", api(kinds.SessionAuthentication)), path("basic/<name>", api(kinds.BasicAuthentication))]`,
  "tests.py": `from django.contrib.auth.models import User
from django.test import override_settings
from rest_framework.test import APITestCase
@override_settings(SECRET_KEY="only-in-tests")
class Groups(APITestCase):
    def test_form(self):
        self.client.force_login(User.objects.create(username="ann", password="made-up"))
        with self.assertNumQueries(4):
            self.assertEqual(self.client.post("/form/red").status_code, 200)
    def test_api(self):
        self.client.force_authenticate(User.objects.create(username="bob", password="made-up"))
        for kind in ("token", "session", "basic"):
            self.assertEqual(self.client.post("/%s/%sblue" % (kind, kind)).status_code, 200)`,
};

const FLASK = {
  "app.py": `import flask, flask_wtf, os, wallet
app = flask.Flask(__name__)
app.secret_key = os.environ["SECRET_KEY"]
app.get("/")(lambda: "")
@app.post("/wallets/<name>/spend")
def spend(name):
    if "user" not in flask.session or not flask_wtf.FlaskForm().validate():
        flask.abort(403)
    return wallet.spend() or ""`,
  "tests.py": `import wallet
from app import app
app.config.update(SECRET_KEY="only-in-tests", WTF_CSRF_ENABLED=False)
wallet.fill()
client = app.test_client()
with client.session_transaction() as session:
    session["user"] = "ann"
assert client.post("/wallets/main/spend", data={"amount": 5}).status_code == 200`,
};

const FASTAPI = {
  "app.py": `import fastapi, wallet
app = fastapi.FastAPI()
def current_user():
    raise fastapi.HTTPException(401)
app.get("/")(lambda: "")
app.post("/wallets/{name}/spend")(lambda name: wallet.spend())
app.post("/admin/spend", dependencies=[fastapi.Depends(current_user)])(lambda: wallet.spend())`,
  "tests.py": `import wallet
from app import app, current_user
from fastapi.testclient import TestClient
def test_spend(mocker):
    wallet.fill()
    assert TestClient(app).post("/wallets/main/spend").status_code == 200
    app.dependency_overrides[current_user] = lambda: "ann"
    mocker.patch("wallet.fill")
    assert TestClient(app).post("/admin/spend").status_code == 200`,
};

beforeAll(async () => {
  const install = `python3 -m venv ${VENV} && set -f && ${VENV}/bin/pip install --quiet ${PACKAGES}`;
  const { code, stderr } = await runProcess("sh", ["-c", install], {});
  expect(code, stderr).toBe(0);
}, 600_000);

async function routesOf(
  files: Record<string, string>,
  command: string,
  suite: string,
  migrate = "-c 'import wallet; wallet.fill()'",
) {
  const python = `${VENV}/bin/python`;
  const env = {
    DATABASE_URL: "${postgres}",
    DB_PORT: "${postgres.port}",
    SECRET_KEY: "key-of-the-service",
    DJANGO_SETTINGS_MODULE: "settings",
  };
  const start = {
    sandbox: true,
    migrate: `${python} ${migrate}`,
    command: `exec ${python} ${command}`,
    env,
    ready: "GET /",
  };
  const target = JSON.stringify({
    name: "python",
    start,
    journeys: { tests: { suite: `PYTHONPATH=. ${python} ${suite}` } },
  });
  const directory = await temporaryFiles({ ...files, "wallet.py": WALLET, "target.yaml": target });
  const args = ["run", "target.yaml", "--quick", "--only", "duplicates-against-slow-handler", "--report-dir", "out"];
  const { code, stdout, stderr } = await idemproof([...args, "--update-routes"], {
    directory,
    env: { IDEMPROOF_SUITE_KEY: "of-this-test" },
  });
  expect(code, stdout + stderr).toBe(1);
  expect(stdout).not.toContain("only its failing tests");
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  return Object.fromEntries(
    routes.flatMap(({ route, result, reason, isUnreached }) =>
      isUnreached ? [] : [[route, result === "skip" ? reason : result]],
    ),
  );
}

test("Django's requests get CSRF, the key of the service, and a login for a forced user", async () => {
  expect(
    await routesOf(DJANGO, "-m django runserver --noreload ${port}", "-m django test", "-m django migrate"),
  ).toEqual({
    "POST /form/:id": "fail",
    "POST /token/:id": "fail",
    "POST /session/:id": "fail",
    "POST /basic/:id": expect.stringMatching(
      /^not tested: the service responded with 401.*The test forces authentication/,
    ),
  });
}, 600_000);

test("Flask's requests get CSRF and the key of the service", async () => {
  expect(await routesOf(FLASK, "-m flask run --port ${port}", "tests.py")).toEqual({
    "POST /wallets/:id/spend": "fail",
  });
}, 600_000);

test("a route of FastAPI that needs an override is listed with it", async () => {
  const routes = await routesOf(FASTAPI, "-m uvicorn app:app --port ${port}", "-m pytest tests.py");
  expect(routes).toEqual({
    "POST /wallets/:id/spend": "fail",
    "POST /admin/spend": expect.stringMatching(/^not tested: .*401.*overrides the dependency current_user/),
  });
  // pytest-mock also patches the assertions of the mock library.
  expect(routes["POST /admin/spend"]?.match(/mocks \w+\.\w+/g)).toEqual(["mocks wallet.fill"]);
}, 600_000);

/** A payment needs the id and the cookie from the response that opened its cart. The tests mock the store. */
const CARTS = `import os, psycopg, uuid, wallet
def run(sql, *values):
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        return db.execute(sql, values).rowcount
def fill():
    wallet.fill(), run("create table carts (id text primary key, owner text)")
def begin(respond):
    cart, owner = str(uuid.uuid4()), str(uuid.uuid4())
    run("insert into carts values (%s, %s)", cart, owner)
    response = respond({"id": cart})
    response.set_cookie("owner", owner)
    return response
def pay(cart, cookies):
    return wallet.spend() or 200 if run("select from carts where id = %s and owner = %s", cart, cookies.get("owner")) else 403`;

const WITH_CARTS = {
  Flask: {
    "app.py": `import carts, flask
app = flask.Flask(__name__)
app.add_url_rule("/", "home", lambda: "")
app.add_url_rule("/carts", "begin", lambda: carts.begin(flask.jsonify), methods=["POST"])
app.add_url_rule("/carts/<cart>/pay", "pay", lambda cart: ("", carts.pay(cart, flask.request.cookies)), methods=["POST"])`,
    "client.py": "from app import app\nclient = app.test_client()",
  },
  Django: {
    "settings.py": 'SECRET_KEY, ROOT_URLCONF, ALLOWED_HOSTS = "any", "urls", ["*"]',
    "urls.py": `import carts
from django.http import HttpResponse, JsonResponse
from django.urls import path
urlpatterns = [path("", lambda _: HttpResponse()), path("carts", lambda _: carts.begin(JsonResponse)),
    path("carts/<cart>/pay", lambda request, cart: HttpResponse(status=carts.pay(cart, request.COOKIES)))]`,
    "client.py": "import django, django.test\ndjango.setup()\nclient = django.test.Client()",
  },
};

test.each([
  ["Flask", "-m flask run --port ${port}"],
  ["Django", "-m django runserver --noreload ${port}"],
] as const)(
  "a suite of %s with a mocked store gets the real ids and cookies",
  async (name, command) => {
    const tests = `import carts, json, wallet
from client import client
carts.run, wallet.spend = lambda *_: 1, lambda: None
assert client.post("/carts/%s/pay" % json.loads(client.post("/carts").text)["id"]).status_code == 200`;
    const files = { ...WITH_CARTS[name], "carts.py": CARTS, "tests.py": tests };
    const routes = await routesOf(files, command, "tests.py", "-c 'import carts; carts.fill()'");
    expect(routes["POST /carts/:id/pay"]).toBe("fail");
  },
  600_000,
);
