/** Proposes the Maven or Gradle command that builds the jar of a Spring Boot application. */
import { ranked } from "../../../http/samples/sample.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { moduleOf } from "./spring-settings.ts";
import { isInstalled } from "./stack.ts";

export interface SpringBuild {
  /** The application's folder with a trailing slash, or an empty string. */
  readonly module: string;
  /** The folders of the other applications. */
  readonly others: readonly string[];
  /** The text of the build files, without comments and test-only dependencies. */
  readonly libraries: string;
  readonly install: string;
  /** A shell expression that gives the path of the jar. */
  readonly jar: string;
}

const GRADLE_FILES = ["build.gradle", "build.gradle.kts"];
const UNUSED =
  /<!--[\s\S]*?-->|<dependency>(?:(?!<\/dependency>)[\s\S])*<scope>test<[\s\S]*?<\/dependency>|^\s*(\/\/|test[A-Z]).*/gm;
const PLUGIN = "spring-boot-maven-plugin";

/** Returns null if this is not a Spring Boot project. */
export function springBuild(files: ProjectFiles): SpringBuild | null {
  const isMaven = files.has("pom.xml");
  const builds = isMaven ? ["pom.xml"] : GRADLE_FILES;
  if (!builds.some((name) => files.has(name))) return null;
  const applications = modulesWith(files, /^@SpringBootApplication/m);
  const keyed = modulesWith(files, /idempoten/i);
  // Prefers the module that mentions idempotency most, because a repository with several services also has gateways and
  // registries.
  const [module = ""] = ranked(applications, (one) => -keyed.filter((other) => other === one).length);
  const shared = modulesWith(files, /^package /m).filter((one) => !applications.includes(one));
  const textOf = (folder: string) => builds.map((name) => files.text(folder + name).replaceAll(UNUSED, "")).join("\n");
  const own = textOf("") + (module === "" ? "" : textOf(module));
  const used = [...new Set(shared)].filter((one) => one !== "" && textOf(module).includes(nameOf(one)));
  const libraries = [own, ...used.map(textOf)].join("\n");
  if (!/spring-boot|springframework\.boot|spring\.boot/.test(libraries)) return null;
  const folder = `${module}${isMaven ? "target" : "build/libs"}`;
  // Pick the largest jar, because that one includes the dependencies.
  const jar = `$(ls -S ${folder}/*.jar | head -1)`;
  const install = isMaven ? byMaven(files, module, own) : byGradle(files, folder, jar);
  return { module, others: [...new Set(applications)].filter((one) => one !== module), libraries, install, jar };
}

/** The module of each matching source file, with one entry per file. */
function modulesWith({ sources }: ProjectFiles, pattern: RegExp): readonly string[] {
  return sources
    .filter(({ path, text }) => path.includes("src/main/") && pattern.test(text))
    .map(({ path }) => moduleOf(path));
}

function nameOf(module: string): string {
  return module.split("/").at(-2) ?? module;
}

function byMaven(files: ProjectFiles, module: string, poms: string): string {
  const maven = files.has(".mvn/wrapper/maven-wrapper.properties") && !isInstalled("mvn") ? "sh mvnw" : "mvn";
  const isListed = files.text("pom.xml").includes(`<module>${module.slice(0, -1)}</module>`);
  // Only Spring Boot's parent POM binds the `repackage` goal automatically. Without that goal, the jar has no
  // libraries.
  const isPacked = /repackage|shade-plugin|assembly-plugin/.test(poms);
  const isBound = poms.includes(PLUGIN) && poms.includes("spring-boot-starter-parent");
  const goal = module !== "" || isPacked || isBound ? "" : ` org.springframework.boot:${PLUGIN}:repackage`;
  return `${maven} -q -B -Dmaven.test.skip${isListed ? ` -pl ${module.slice(0, -1)} -am` : ""} package${goal}`;
}

/**
 * Falls back to an installed Gradle. The wrapper downloads Gradle, which fails on a machine that reaches only package
 * registries.
 */
function byGradle(files: ProjectFiles, folder: string, jar: string): string {
  const hasWrapper = files.has("gradle/wrapper/gradle-wrapper.jar");
  const programs = hasWrapper ? ["sh gradlew", ...["gradle"].filter(isInstalled)] : ["gradle"];
  const builds = programs.map((program) => `${program} -q --no-daemon bootJar`);
  // Accepts an existing jar only if no source is newer. If there is no jar, `test -f` fails.
  const newer = `find . -newer ${jar} \\( -path '*/src/main*' -o -name '?*.gradle*' -o -name '*.toml' \\)`;
  const ways = files.has(folder) ? [...builds, `(test -f "${jar}" && test -z "$(${newer})")`] : builds;
  return ways.length === 1 ? ways.join() : `(${ways.join(" || ")})`;
}
