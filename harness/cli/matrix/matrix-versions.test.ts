import { readdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { shippedTargets } from "../../api/target/targets.ts";
import { PROJECT } from "../../dev/testing/command.ts";
import { readTarget } from "../../target-file/target-file.ts";

/** How each kind of file pins a package. */
const PINS: Readonly<Record<string, (name: string, version: string) => string>> = {
  "package.json": (name, version) => `"${name}": "${version}"`,
  "requirements.txt": (name, version) => `${name}==${version} `,
  "go.mod": (name, version) => `${name} ${version} `,
  "pom.xml": (name, version) => `>${name}</artifactId> <version>${version}<`,
};

const libraries = (await shippedTargets()).filter(({ kind }) => kind === "third-party");

test.each(libraries)(
  "$id installs the versions that its target file and its published evidence name",
  async ({ id, path }) => {
    const versions = Object.entries((await readTarget(path)).file.versions ?? {});
    const manifest = (await readdir(dirname(path))).find((name) => name in PINS) ?? "";
    const pinned = (await readFile(join(dirname(path), manifest), "utf8")).replace(/\s+/g, " ");
    const page = await readFile(join(PROJECT, "reports", "matrix", "evidence", `${id}.md`), "utf8");
    expect(versions).not.toEqual([]);
    for (const [name, version] of versions) {
      expect(pinned).toContain(PINS[manifest]?.(name, version));
      expect(page).toContain(`\`${name}\` ${version}`);
    }
  },
);
