import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../api/package.ts";
import { bundledFoldersIn } from "./bundled-packages.ts";

test("the tarball for CI gets exactly the packages that npm bundles", () => {
  const { packages } = JSON.parse(readFileSync(join(packageRoot, "package-lock.json"), "utf8"));
  const bundled = Object.keys(packages).filter(
    (path) => packages[path].inBundle && path.lastIndexOf("node_modules") === 0,
  );
  expect(bundledFoldersIn(packageRoot).toSorted()).toEqual(bundled.toSorted());
});
