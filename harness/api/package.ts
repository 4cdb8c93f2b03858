/** The folder and the version of this package, built or installed. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The compiled file is in `dist/harness/api`, three levels below the package root. */
export const packageRoot = join(import.meta.dirname, "..", "..", "..");

export const { version } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as { version: string };
