import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { configuredHosts } from "./live-stores.ts";
import { registriesOf } from "./registries.ts";

test("a build may use the registries and proxies of its settings, and no other address with a port", async () => {
  const folder = await temporaryFiles({
    ".npmrc": "registry=http://localhost:4873/\r\n# registry=http://localhost:1001/",
    "requirements-dev.txt": "--index-url https://me:secret@nexus.example:8081/simple",
    "pom.xml": "<url>jdbc:postgresql://localhost:1002/shop</url>",
    ".env": "BANK=http://localhost:1003",
  });
  const command = "pip install -i http://127.0.0.1:3141/simple x && curl http://localhost:1004/reset";
  const env = { https_proxy: "proxy.example:3128", BANK_URL: "http://localhost:1005", PROXY_DB: "redis://db:1006" };
  const found = registriesOf([folder], command, env);
  expect(found).toEqual(
    expect.arrayContaining(["localhost:4873", "nexus.example:8081", "127.0.0.1:3141", "proxy.example:3128"]),
  );
  expect(found.filter((entry) => /:100\d$/.test(entry))).toEqual([]);
});

test("the hosts of env files and of the shell's stores are closed to a build", async () => {
  const folder = await temporaryFiles({
    ".env.local": "STORE=https://rest.store.test/v1",
    ".env.example": "DOCS=https://docs.store.test",
  });
  vi.stubEnv("DATABASE_URL", "postgres://me@db.store.test/shop").stubEnv("DOWNLOADS", "https://files.store.test");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(configuredHosts(folder).filter((host) => host.endsWith(".store.test"))).toEqual([
    "rest.store.test",
    "db.store.test",
  ]);
});
