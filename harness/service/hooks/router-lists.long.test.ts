// @module-tag python
import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { PROJECT, runProcess } from "../../dev/testing/command.ts";
import { startHooked } from "../../dev/testing/hooked-program.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { Reaper } from "../process/reaper.ts";
import { LineHook } from "./line-hook.ts";

const CACHE = join(PROJECT, "node_modules", ".cache", "routers");
const OF_NODE = "express4@npm:express@4.22 express@5.3 koa@3.3 @koa/router@15.7 koa-mount@4.2 hono@4.13";
const OF_PYTHON = "django==5.2.* djangorestframework==3.18.* flask==3.1.* fastapi==0.170.*";

/** The code with which each test program sends one request to itself, and then exits. */
const ASK = `const server = app.listen(0, "127.0.0.1", () =>
  fetch("http://127.0.0.1:" + server.address().port).then(() => process.exit()));`;
const EXPRESS = `const [app, sub, api, orders] = [express(), express(), express.Router(), express.Router()];
const end = (_, response) => response.end();
app.use("/api", (_, __, next) => next(), api).use("/v2", api).use("/admin", sub);
api.use("/orders/:id", orders);
orders.route("/pay").get(end).post(end);
sub.delete(/^\\/users\\/(\\d+)$/, end);
app.get("/orders", end).all("/hook", end).all(/.*/, end);
${ASK}`;
const OF_EXPRESS = ["DELETE /admin/users/:id 7", "POST /api/orders/:id/pay 6", "POST /hook 8"];

const APPS: Record<string, readonly [text: string, routes: readonly string[]]> = {
  "express4.cjs": [`const express = require("express4");\n${EXPRESS}`, OF_EXPRESS],
  "express5.mjs": [`import express from "express";\n${EXPRESS}`, OF_EXPRESS],
  "koa.mjs": [
    `import Koa from "koa"; import Router from "@koa/router"; import mount from "koa-mount";
const [orders, admin] = [new Router().post("/:id/pay", () => {}), new Router().put("/users", () => {})];
const app = new Koa().use(new Router({ prefix: "/api" }).use("/orders", orders.routes()).routes());
app.use(mount("/admin", admin.routes()));
${ASK}`,
    ["POST /api/orders/:id/pay", "PUT /admin/users"],
  ],
  "hono.mjs": [
    `import { Hono } from "hono";
const orders = new Hono().use("/:id", (_, next) => next()).post("/:id{[0-9]+}/pay", (c) => c.text(""));
await new Hono().basePath("/api").route("/orders", orders).request("/");`,
    ["POST /api/orders/:id/pay"],
  ],
  "of_flask.py": [
    `import flask
app, api = flask.Flask("app"), flask.Blueprint("api", "api", url_prefix="/api")
api.route("/votes/<int:id>", methods=["GET", "POST"])(lambda id: "")
app.register_blueprint(api)
app.test_client().get("/")`,
    ["POST /api/votes/:id 3"],
  ],
  "of_fastapi.py": [
    `import asyncio, fastapi
app, sub, tags = fastapi.FastAPI(), fastapi.FastAPI(), fastapi.APIRouter(prefix="/tags")
tags.post("", include_in_schema=False)(lambda: "")
sub.put("/files/{name:path}")(lambda: "")
app.include_router(tags, prefix="/v1")
app.mount("/sub", sub)
scope = {"type": "http", "method": "GET", "path": "/", "headers": [], "query_string": b""}
asyncio.run(app(scope, None, lambda message: asyncio.sleep(0)))`,
    ["POST /v1/tags 3", "PUT /sub/files/* 4"],
  ],
  "of_django.py": [
    `import django, django.conf
apps = ["django.contrib." + one for one in ("admin", "auth", "contenttypes")]
django.conf.settings.configure(ROOT_URLCONF="__main__", SECRET_KEY="x", INSTALLED_APPS=apps)
django.setup()
from django.contrib import admin
from django.contrib.auth.decorators import login_required
from django.urls import include, path, resolve
from django.views import generic
from django.views.decorators.http import require_GET, require_POST
from rest_framework import decorators, mixins, routers, viewsets
class Orders(mixins.CreateModelMixin, viewsets.ReadOnlyModelViewSet): pass
router = routers.DefaultRouter()
router.register("orders", Orders, "order")
page, is_sent = lambda request: {}.update(), lambda request: request.method == "POST"
views = {
    "page": login_required(page), "list": generic.ListView.as_view(), "away": generic.RedirectView.as_view(),
    "form": login_required(lambda request: is_sent(request)),
    "cancel": lambda request: request.user.save(),
    "seen": require_GET(lambda request: request.user.save()),
    "hook": require_POST(page), "drop": generic.DeleteView.as_view(), "token": decorators.api_view(["DELETE"])(page),
}
urlpatterns = [path("admin/", admin.site.urls), path("api/", include(router.urls)), *map(path, views, views.values())]
resolve("/page")`,
    ["DELETE /token 14", "POST /api/orders", "POST /cancel 18", "POST /drop", "POST /form 17", "POST /hook 14"],
  ],
};

beforeAll(async () => {
  const install = `set -f && python3 -m venv ${CACHE} && ${CACHE}/bin/pip install --quiet ${OF_PYTHON} &&
    npm install --prefix ${CACHE} --ignore-scripts --no-audit --no-fund ${OF_NODE}`;
  const { code, stderr } = await runProcess("sh", ["-c", install], {});
  expect(code, stderr).toBe(0);
}, 600_000);

test.each(Object.entries(APPS))("the hook lists the writing routes of %s", async (name, [text, expected]) => {
  const directory = await temporaryFiles({ [name]: text });
  await symlink(join(CACHE, "node_modules"), join(directory, "node_modules"));
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  const runtime = name.endsWith(".py") ? join(CACHE, "bin/python") : process.execPath;
  const { exited } = await startHooked(reaper, directory, `"${runtime}" ${name}`);
  expect((await exited).code).toBe(0);
  const { routes, uncounted } = hook.routers.read();
  expect(routes.map(({ route, code }) => `${route} ${code?.line ?? ""}`.trim()).sort()).toEqual(expected);
  expect(uncounted).toHaveLength(name === "of_django.py" ? 2 : 0);
});
