/** Recognises a program that was compiled from a changed project, by the names that its compiler has put into it. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { looksLikeTest } from "../../journeys/changes/run-files.ts";
import { isWithin } from "../../service/sandbox/paths.ts";
import type { CodeVersions } from "./code-versions.ts";

const JVM_SOURCE = /\.(java|kt|scala)$/;
const JVM_MANIFESTS = ["pom.xml", "build.gradle", "build.gradle.kts", "build.sbt"];
/** The classes of one project end up in one archive, so a few are enough to find it. */
const CLASSES_MAX = 3;

export class CompiledMarks {
  /** Go lists the modules of a program in its build information. */
  readonly #modules: readonly string[];
  /** A JAR lists the paths of its classes without compression. */
  readonly #classes: readonly string[];

  constructor(versions: CodeVersions) {
    const { files, changed, textOf } = versions.changes;
    this.#modules = versions.changedProjects(["go.mod"]).flatMap((folder) => {
      const [, name] = /^module\s+"?([^\s"]+)/m.exec(textOf(join(folder, "go.mod")) ?? "") ?? [];
      return name === undefined ? [] : [`\nmod\t${name}\t`, `\ndep\t${name}\t`];
    });
    const someOf = (all: readonly string[]) =>
      all.filter((file) => JVM_SOURCE.test(file) && !looksLikeTest(file)).slice(0, CLASSES_MAX);
    const ofProjects = versions
      .changedProjects(JVM_MANIFESTS)
      .flatMap((folder) => someOf(files.filter((file) => isWithin(file, [join(folder, "src")]))));
    this.#classes = [...new Set([...someOf(changed), ...ofProjects])].flatMap((file) => {
      const [, name = ""] = /^package\s+([\w.]+)/m.exec(textOf(file) ?? "") ?? [];
      const path = join(name.replaceAll(".", "/"), basename(file).replace(JVM_SOURCE, ""));
      return file.endsWith(".kt") ? [`${path}.class`, `${path}Kt.class`] : `${path}.class`;
    });
  }

  areInProgram(path: string): boolean {
    if (this.#modules.length === 0) return false;
    const bytes = bytesOf(path);
    return this.#modules.some((mark) => bytes.includes(mark));
  }

  areInArchive(path: string): boolean {
    if (this.#classes.length === 0) return false;
    const bytes = bytesOf(path);
    // The path of a class without a package may end that of another class. A zero byte precedes each whole path.
    return this.#classes.some((mark) => bytes.includes(mark.includes("/") ? mark : `\0${mark}`));
  }

  /** The files of those classes in a folder of the class path. */
  classesIn(folder: string): readonly string[] {
    return this.#classes.map((mark) => join(folder, mark)).filter((path) => existsSync(path));
  }
}

function bytesOf(path: string): Buffer {
  return orElse(() => readFileSync(path), Buffer.alloc(0));
}
