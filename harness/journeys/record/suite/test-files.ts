import { readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { orElse } from "../../../core/or-else.ts";
import type { Target } from "../../../model/target/target.ts";
import { entriesOf } from "../../../service/machine/files.ts";
import type { SourceFile } from "../../../service/source/project-files.ts";

const SKIPPED = /^(\..*|node_modules|v?env|site-packages|vendor|dist|build|coverage|htmlcov|__pycache__|logs?|te?mp)$/;
const OF_TESTS =
  /(^|[/._-])(_*tests?_*|testing|specs?|e2e|fixtures?|conftest|factories|pytest|jest|vitest|mocharc)([/._-]|$)/i;
/** Files that a run or a suite writes are not tests. */
const WRITTEN = /\.(routes\.yaml|log|pyc|db|sqlite3?|xml)$|^reports\/latest\//;
const FOLDERS_MAX = 10_000;
/** A larger file is test data, and is not read. */
const FILE_BYTES_MAX = 512 * 1024;

const IN_PROCESS =
  /\b(supertest|chai-http|TestClient|test_client|ASGITransport|AsyncClient|APIClient|APITestCase|django\.test)\b|\.inject\(|\b\w*(client|app)\w*\.post(_json)?\(|\.listen\(/;

export function projectOf({ directory, file }: Pick<Target, "directory" | "file">): string {
  return resolve(directory, file.start?.directory ?? ".");
}

export function testFilesIn(project: string): readonly SourceFile[] {
  const [folders, files] = [[""], [] as SourceFile[]];
  for (const folder of folders)
    for (const entry of entriesOf(join(project, folder))) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !SKIPPED.test(entry.name) && folders.length < FOLDERS_MAX) folders.push(path);
      if (entry.isFile() && OF_TESTS.test(path) && !WRITTEN.test(path))
        files.push({ path, text: textAt(join(project, path)) });
    }
  return files.sort((one, other) => (one.path < other.path ? -1 : 1));
}

export function usesInProcessClient(files: readonly SourceFile[]): boolean {
  return files.some(({ text }) => IN_PROCESS.test(text));
}

function textAt(path: string): string {
  // A file that cannot be read belongs to another user, so the suite cannot read it either.
  return orElse(() => (statSync(path).size > FILE_BYTES_MAX ? "" : readFileSync(path, "utf8")), "");
}
