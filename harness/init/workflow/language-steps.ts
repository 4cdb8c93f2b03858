/** The steps that set up Node.js, Go, and Java, in the versions that the files of the project name. */
import { dirname, join } from "node:path";
import type { CiProject } from "./ci-project.ts";
import { type Step, verbatim } from "./step.ts";

const USUAL_NODE = 24;
const USUAL_JAVA = "21";
/** The same limit as `engines` in Idemproof's package.json. */
const OLDEST_NODE = { major: 20, minor: 19 };

const NODE_VERSIONS = [
  [".nvmrc", /^v?(\d[\d.]*)/],
  [".node-version", /^v?(\d[\d.]*)/],
  [".tool-versions", /^node(?:js)? +(\d[\d.]*)/m],
  ["package.json", /"node"\s*:\s*"[\^~]?(\d+)[.\dx]*"/],
] as const;

const JAVA_VERSIONS = [
  [".java-version", /^\D*(?:1\.)?(\d+)/],
  [".sdkmanrc", /^java=(\d+)/m],
  [".tool-versions", /^java +\D*(\d+)/m],
  ["pom.xml", /<(?:java\.version|maven\.compiler\.(?:release|target)|release)>(?:1\.)?(\d+)/],
  ...["build.gradle", "build.gradle.kts"].map(
    (name) => [name, /(?:JavaLanguageVersion\.of|jvmToolchain|sourceCompatibility)\D+(?:1[._])?(\d+)/] as const,
  ),
] as const;

/**
 * Sets up Node.js. Uses the project's version only if Idemproof supports it, because both run on the same installation.
 */
export function nodeSteps(project: CiProject): readonly Step[] {
  const own = project.firstMatch(NODE_VERSIONS) ?? "";
  const [major = 0, minor = Infinity] = own.split(".").map(Number);
  const isUsable = major > OLDEST_NODE.major || (major === OLDEST_NODE.major && minor >= OLDEST_NODE.minor);
  // Disables the cache, because it would need pnpm before pnpm is installed.
  const settings = { "node-version": isUsable ? own : USUAL_NODE, "package-manager-cache": false };
  return [{ uses: "actions/setup-node@v5", with: settings }];
}

export function goSteps(project: CiProject): readonly Step[] {
  const module = project.find("go.mod");
  if (module === undefined) return [];
  const sums = project.find("go.sum") ?? join(dirname(module), "go.mod");
  const settings = { "go-version-file": verbatim(module), "cache-dependency-path": verbatim(sums) };
  return [{ uses: "actions/setup-go@v6", with: settings }];
}

/** Sets up only Java, because GitHub's runners already have Maven and Gradle. */
export function javaSteps(project: CiProject): readonly Step[] {
  const build = project.find("pom.xml", "build.gradle", "build.gradle.kts");
  if (build === undefined) return [];
  const settings = {
    distribution: "temurin",
    "java-version": project.firstMatch(JAVA_VERSIONS) ?? USUAL_JAVA,
    cache: build.endsWith("pom.xml") ? "maven" : "gradle",
  };
  return [{ uses: "actions/setup-java@v5", with: settings }];
}
