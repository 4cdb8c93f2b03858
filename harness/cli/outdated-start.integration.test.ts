import { utimes } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

test("a run stops before it would test an old schema or an old build", async () => {
  for (const [more, cause] of [
    [{ migrate: "cat db/001.sql" }, "db/002.sql"],
    [{ built: "dist/server.js" }, "src/server.ts"],
  ] as const) {
    const start = { command: "node dist/server.js", env: { PORT: "${port}" }, ready: "GET /", ...more };
    const directory = await temporaryFiles({
      "target.yaml": JSON.stringify({ name: "old", start, journeys: { smoke: { command: "true" } } }),
      "db/001.sql": "create table orders (key text)",
      "db/002.sql": "drop index orders_key",
      "src/server.ts": "",
      "dist/server.js": "",
    });
    await utimes(join(directory, "dist/server.js"), 1, 1);
    const { code, stderr } = await idemproof(["run", "target.yaml", "--quick"], { directory });
    expect(code, stderr).toBe(2);
    expect(stderr).toContain(cause);
  }
});
