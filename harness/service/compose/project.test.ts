import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { STORES } from "../stores/list.ts";
import { findStores } from "./find-stores.ts";
import { builderOf } from "./images.ts";
import { inTurnForVolumes } from "./isolated-file.ts";
import { localRoutesOf } from "./local-routes.ts";
import { type MountOwner, planMounts } from "./mounts.ts";
import { checkOutsideStores } from "./outside-stores.ts";
import type { Project, Service } from "./project.ts";

const projectOf = (services: Project["services"]): Project => ({ name: "shop", services: { api: {}, ...services } });
const storesOf = (project: Project) =>
  findStores({ project, service: "api", configs: {}, declared: {}, stores: STORES });

test.for<[Service, string | undefined]>([
  [{ image: "postgis/postgis:16-3.4" }, "postgres"],
  [{ image: "registry.example.com:5000/mirror/postgres@sha256:00" }, "postgres"],
  [{ image: "bitnami/postgresql:16" }, "postgres"],
  [{ image: "our-db", command: ["postgres", "-c", "fsync=off"] }, "postgres"],
  [{ image: "mariadb:11", command: ["--sql-mode=ANSI"] }, "mysql"],
  [{ image: "valkey/valkey:8" }, "redis"],
  [{ image: "redis", command: ["sh", "-c", "redis-server --appendonly yes"] }, "redis"],
  [{ image: "rabbitmq:4-management" }, "amqp"],
  [{ image: "postgres", command: ["psql", "-h", "postgres", "-f", "/schema.sql"] }, undefined],
  [{ image: "app", command: ["./wait-for.sh", "postgres", "--", "node", "worker.js"] }, undefined],
  [{ image: "redis", command: ["redis-server", "/s.conf", "--sentinel"] }, undefined],
  [{ image: "prometheuscommunity/postgres-exporter" }, undefined],
  [{ image: "rediscommander/redis-commander" }, undefined],
])("the service %j is the store %s", async ([service, id]) => {
  expect((await storesOf(projectOf({ one: service })))[0]?.id).toBe(id);
});

test("the database that the service names is the main one, and its URL names the database", async () => {
  const api = { environment: { URL: "jdbc:postgresql://main:6000/orders" } };
  const main = { image: "postgres", environment: { POSTGRES_PASSWORD: "pw", POSTGRES_DB: "other" } };
  const [first, second] = await storesOf(projectOf({ api, "login-db": { image: "postgres" }, main }));
  expect([first?.name, first?.service, first?.port, second?.name]).toEqual([
    "postgres",
    "main",
    6000,
    "postgres.login_db",
  ]);
  expect((await first?.kind.logins(first.facts, async () => ""))?.[0]).toEqual({
    user: "postgres",
    password: "pw",
    path: "orders",
  });
});

test.for<Service>([
  { command: ["redis-server", "--requirepass", "pw"] },
  { command: ["sh", "-c", 'redis-server --requirepass "$SECRET"'], environment: { SECRET: "pw" } },
  { command: ["redis-server", "/etc/redis.conf"] },
  { environment: { REDIS_PASSWORD: "pw" } },
])("the password of Redis is found in %j", async (service) => {
  const [store] = await storesOf(projectOf({ cache: { image: "redis", ...service } }));
  const logins = await store?.kind.logins(store.facts, async () => "port 6379\nrequirepass pw\n");
  expect(logins?.map(({ password }) => password)).toContain("pw");
});

test.for<[MountOwner["role"], string, string, boolean, string]>([
  ["application", "src", "/app", false, "folder"],
  ["application", "src", "/app", true, "keep"],
  ["application", "src/a.sql", "/app.db", false, "file"],
  ["application", "missing", "/logs", false, "volume"],
  ["application", "pg", "/backup", true, "volume"],
  ["application", "/var/run/docker.sock", "/var/run/docker.sock", true, "drop"],
  ["application", "/var/run/postgresql", "/sockets", true, "drop"],
  ["store", "src", "/docker-entrypoint-initdb.d", false, "folder"],
  ["store", "src/a.sql", "/docker-entrypoint-initdb.d/a.sql", true, "keep"],
  ["store", "src", "/var/lib/postgresql/data", false, "volume"],
  ["store", "src", "/anywhere", false, "volume"],
  ["other", "src", "/data/db", false, "volume"],
])(
  "in a service of the role %s, %s at %s (read-only: %s) becomes: %s",
  async ([role, path, target, read_only, action]) => {
    const folder = await temporaryFiles({ "src/a.sql": "", "pg/PG_VERSION": "17" });
    const volumes = [{ type: "bind", source: path.startsWith("/") ? path : join(folder, path), target, read_only }];
    expect(planMounts(projectOf({ api: { volumes } }), () => ({ role, dataPaths: [] }))["api"]?.[0]?.action).toBe(
      action,
    );
  },
);

test("a worker that names the image of the API uses our build, and equal builds run once", () => {
  const build = { context: "/shop" };
  const project = projectOf({
    api: { build, image: "shop" },
    worker: { image: "shop:latest" },
    cron: { build },
    db: { image: "postgres" },
  });
  expect(["worker", "cron", "db"].map((name) => builderOf(project, name))).toEqual(["api", "api", undefined]);
});

test("on the host's network, a published port leads to our store", async () => {
  const db = { image: "postgres", ports: [{ target: 5432, published: "5433" }] };
  const project = projectOf({ worker: { network_mode: "host" }, db });
  const { routes } = localRoutesOf(project, "worker", await storesOf(project), [], []);
  expect(routes).toEqual([{ at: { host: "127.0.0.1", port: 5433 }, service: "db", port: 5432 }]);
});

test.for([
  { DATABASE_URL: "postgresql+asyncpg://u:secret@staging.example.com/shop" },
  { DB_HOST: "staging.example.com" },
  { Orders: "Host=staging.example.com;Database=shop" },
])("outbound refuses the store outside the stack in %j, unless start.env replaces it", (environment) => {
  const project = projectOf({ api: { environment: { ...environment, REDIS_URL: "redis://cache" } }, cache: {} });
  expect(() => checkOutsideStores(project, true, () => ({}))).toThrow(/of api names staging.example.com, which is not/);
  const replaced = Object.fromEntries(Object.keys(environment).map((name) => [name, "${postgres}"]));
  expect(() => checkOutsideStores(project, true, () => replaced)).not.toThrow();
});

test("containers that share a volume are created in turn", () => {
  const using = (...sources: string[]) => ({
    volumes: sources.map((source) => ({ type: "volume", source, target: "/v" })),
  });
  const services = inTurnForVolumes([
    ["db", using("data")],
    ["api", using("modules")],
    ["api-2", using("modules")],
  ]);
  expect(services.map(([, { depends_on }]) => depends_on)).toEqual([undefined, undefined, ["api"]]);
});
