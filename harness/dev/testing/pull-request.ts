/** A temporary Git repository with one commit on `main`, and a target file, for the tests of the merge base. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { git } from "../../journeys/changes/git.ts";
import { changesSince } from "../../journeys/changes/git-changes.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { temporaryFiles } from "./temporary-files.ts";

/** `start` adds to the `start` of the target file, or overrides its keys. */
export async function pullRequest(files: Readonly<Record<string, string>>, start: object = {}) {
  const file = {
    name: "shop",
    start: { command: "exec node server.js", env: { PORT: "${port}", DB: "${postgres}" }, ready: "GET /", ...start },
    journeys: { smoke: { command: "node smoke.mjs" } },
  };
  const root = await temporaryFiles({ "target.yaml": JSON.stringify(file), ...files });
  const commit = (): void => {
    git(root, ["add", "-A"]);
    git(root, ["-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-m", "change"]);
  };
  const write = (texts: Readonly<Record<string, string>>): void => {
    for (const [name, text] of Object.entries(texts)) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    }
  };
  git(root, ["init", "-b", "main"]);
  commit();
  const target = await readTarget(join(root, "target.yaml"));
  return { root, target, commit, write, changes: () => changesSince("main", root) };
}
