/** These tests run the proposed commands, which need sed. */
import { execSync } from "node:child_process";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { projectAt, startOf } from "./project.ts";

test("Go is built from a copy of the file with its fixed port and database, and that file stays", async () => {
  const main = `package main\r\nconst dsn = "postgres://me:mine@localhost:5432/mine"\nfunc main() { os.Getenv("REDIS_ADDR"); r.Run(":8080") }`;
  const directory = await temporaryFiles({ "go.mod": "module shop", "main.go": main });
  const project = projectAt(directory);
  const install = String(project.stack && startOf(project, project.stack, []).steps["install"]);
  expect(install).not.toContain("mine");
  execSync(install.replace(/ && go build.*/, ""), { cwd: directory });
  expect(project.files.text(".idemproof/0.go")).toMatch(
    /^package main; import run_ "os"\nvar dsn = run_.Getenv\("DATABASE_URL"\)\n.*Run\(run_.Getenv\("LISTEN_ADDRESS"\)\)/,
  );
  expect(project.files.text("main.go")).toContain(":8080");
});
