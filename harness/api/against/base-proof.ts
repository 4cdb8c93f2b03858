/**
 * The proof that the merge base ran its own code. It has two parts:
 *
 * 1. No process has loaded or executed a file that has, or may be built from, the branch's version of a changed file.
 * 2. A replica has run code of the base.
 */
import { existsSync, statSync } from "node:fs";
import { basename, delimiter, dirname, join, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { remembered } from "../../core/remembered.ts";
import { copyBaseOf } from "../../core/user-paths.ts";
import { looksLikeTest } from "../../journeys/changes/run-files.ts";
import { OWN_CODE } from "../../service/inputs/file-tree.ts";
import { isFile } from "../../service/inputs/named-paths.ts";
import type { RanCode } from "../../service/ran-code/code-notes.ts";
import type { ProcessFacts } from "../../service/ran-code/process-facts.ts";
import { foldersAround, isWithin, withoutLinks, withParents } from "../../service/sandbox/paths.ts";
import { type CodeVersions, packageNameIn, sizeOf } from "./code-versions.ts";
import { CompiledMarks } from "./compiled-marks.ts";
import { isSetting } from "./ignored-settings.ts";

/** The base has not proved that it ran its own code. */
export class Unproved extends Failure {
  /** Whether a new installation of the npm packages may give the base its own code. */
  readonly isOfPackages: boolean;

  constructor(message: string, isOfPackages = false) {
    super("unavailable", message);
    this.isOfPackages = isOfPackages;
  }
}

/** Where a file comes from: the base, a third party, or perhaps the branch. */
type Origin = "base" | "other" | Unproved;

const SCRIPT = /\.([cm]?[jt]sx?|py|r[bu]|php|pl|lua|exs?|java|dll|pyz|pex|phar)$/;
/** The sources of programs that `CompiledMarks` recognises, and of those that it does not. */
const MARKED = /\.(go|kt|scala)$/;
const UNMARKED = /\.(rs|c|cc|cpp|h|zig|swift|hs|cs|fs)$/;
const ARCHIVE = /\.(jar|war)$/;
const INSTALLED = /\/(node_modules|(site|dist)-packages|gems|vendor|\.yarn)\//;
const SYSTEM_FOLDERS = ["/usr/bin", "/usr/sbin", "/usr/lib", "/usr/libexec", "/usr/share", "/bin", "/sbin", "/etc"];
const OF_HOOKS = /\/idemproof-(code|lines|proxy)-\w{6}\//;
/** Go names a program in this cache by the content of its sources, so `go run` takes only the right one. */
const GO_CACHE = /\/go-build[^/]*\//;
const PYTHON = /^(python|pypy)/i;
const HOOKED = /^(node|nodejs|python|pypy)[\d.]*t?$/i;
/** These report no modules. Their code is that of their arguments, their open archives, and their folder. */
const INTERPRETERS = /^(ruby|php|php-fpm|frankenphp|perl|lua|luajit|bun|deno|java|dotnet|beam\.smp)[\d.]*$/;
const BUILD_IT = "Let start.install build it in the repository, and start it from there";

export class BaseProof {
  readonly #versions: CodeVersions;
  readonly #marks: CompiledMarks;
  readonly #packages: ReadonlyMap<string, string>;
  /** The name of the package in each folder, or "". */
  readonly #names = new Map<string, string>();
  readonly #beganMs: number;
  readonly #pythonRoots: readonly string[];

  /** The base has written each file that is newer than `beganMs`. It must import from its `pythonRoots`. */
  constructor(versions: CodeVersions, beganMs: number, pythonRoots: readonly string[]) {
    this.#pythonRoots = pythonRoots;
    this.#versions = versions;
    this.#marks = new CompiledMarks(versions);
    this.#packages = versions.changedPackages();
    this.#beganMs = beganMs;
  }

  /** Throws `Unproved`. `named` has the files that the steps name, because a step may have no hook, or its result may be reused. */
  check(ran: readonly RanCode[], named: readonly string[] = []): void {
    const ofRoles = ran.map((one) => ({ ...one, origins: this.#originsOf(one) }));
    const ofSteps = named.flatMap((path) => [
      this.#ofScript(path),
      ARCHIVE.test(path) ? this.#ofArchive(path) : this.#ofProgram(path, false),
    ]);
    const doubt = [...ofRoles.flatMap(({ origins }) => origins), ...ofSteps].find((one) => one instanceof Unproved);
    if (doubt) throw doubt;
    const replica = ofRoles.find(({ role }) => role === "replica");
    if (replica?.origins.includes("base") || !this.#hasCode()) return;
    const program = replica?.images[0]?.name ?? replica?.processes.findLast((one) => !one.hasChildren)?.program;
    throw new Unproved(`${program ?? "its service"} ran no code of the base, so it may be the branch's. ${BUILD_IT}`);
  }

  #originsOf({ role, loaded, hooked, processes, images }: RanCode): readonly Origin[] {
    const borrowed =
      role === "step" ? [] : loaded.flatMap((one) => this.#versions.borrowedFileAt(this.#lasting(one)) ?? []);
    return [
      ...borrowed.map((file) => new Unproved(`its service loaded the branch's ${file}, which it got with the test`)),
      ...loaded.map((path) => this.#ofScript(path)),
      ...processes.flatMap((one) => this.#ofProcess(one, hooked.includes(one.pid))),
      ...images.map(({ context }): Origin => (context && this.#isInBase(context) ? "base" : "other")),
    ];
  }

  #ofProcess(facts: ProcessFacts, isHooked: boolean): readonly Origin[] {
    const { program, args, directory, archives, hasChildren } = facts;
    const name = basename(program);
    if (HOOKED.test(name) && isHooked) return [];
    if (!HOOKED.test(name) && !INTERPRETERS.test(name))
      return [this.#ofProgram(resolve(directory, program), !hasChildren)];
    const paths = args.flatMap((one) => one.split(delimiter)).map((one) => this.#lasting(resolve(directory, one)));
    return [
      ...paths.filter((path) => SCRIPT.test(path) && isFile(path)).map((path) => this.#ofScript(path)),
      ...[...archives, ...paths.filter((path) => ARCHIVE.test(path))].map((path) => this.#ofArchive(path)),
      ...paths.flatMap((path) => this.#marks.classesIn(path)).map((path) => this.#ofBuilt(path, true)),
      ...(PYTHON.test(name) ? this.#ofSearchPath(facts) : []),
      this.#isInBase(directory) ? "base" : "other",
    ];
  }

  /** A Python without the hook must find the base's packages before those that were installed from the branch. */
  #ofSearchPath({ args, directory, pythonPath }: ProcessFacts): readonly Origin[] {
    const isIsolated = args.some((one) => /^-[a-zA-Z]*[EI]/.test(one));
    const first = args.includes("-m") ? "." : dirname(args.find((one) => one.endsWith(".py")) ?? "/");
    const searched = (isIsolated ? [] : [first, ...pythonPath]).map((one) => this.#lasting(resolve(directory, one)));
    if (this.#pythonRoots.every((root) => searched.includes(root))) return [];
    const found = "its Python ignores the PYTHONPATH that it gets, so it may import the installed code of the branch";
    return [new Unproved(`${found}. Add to that variable, and do not replace it`)];
  }

  #ofScript(given: string): Origin {
    const path = this.#lasting(given);
    if (OF_HOOKS.test(path)) return "other";
    const isInstalled = INSTALLED.test(path.replace(this.#versions.baseRoot, ""));
    const copy = this.#asCopy(path);
    if (copy !== undefined) return copy;
    if (this.#versions.isOfBase(path)) return "base";
    const isChangedPackage = (): boolean => this.#packages.has(this.#packageOf(path) ?? "");
    if (this.#isInBase(path) || this.#isNew(path)) return !isInstalled || isChangedPackage() ? "base" : "other";
    if (isInstalled)
      return path.includes("/node_modules/") && isChangedPackage() ? this.#builtElsewhere(path) : "other";
    const isForeign = isWithin(path, [...SYSTEM_FOLDERS, OWN_CODE]) || this.#isOfOtherProject(path);
    const isCode = SCRIPT.test(path) && sizeOf(path) > 0 && !isSetting(path, this.#versions.changes);
    return isForeign || !isCode ? "other" : this.#builtElsewhere(path);
  }

  /** If the program `mayBeService`, a change in a language without marks is enough for a doubt. */
  #ofProgram(given: string, mayBeService: boolean): Origin {
    if (GO_CACHE.test(given)) return "base";
    const path = this.#lasting(given);
    if (isWithin(path, SYSTEM_FOLDERS) && !this.#marks.areInProgram(path)) return "other";
    if (path.includes("/node_modules/") || path.includes("-packages/")) return "other";
    const isCompiled = (file: string): boolean => UNMARKED.test(file) && !looksLikeTest(file);
    const mayBeBuilt = mayBeService && this.#versions.changes.changed.some(isCompiled);
    return this.#ofBuilt(path, mayBeBuilt || this.#marks.areInProgram(path));
  }

  #ofArchive(path: string): Origin {
    return this.#marks.areInArchive(this.#lasting(path)) ? this.#ofBuilt(path, true) : "other";
  }

  #ofBuilt(given: string, mayBeOfProject: boolean): Origin {
    const path = this.#lasting(given);
    if (this.#isInBase(path) || this.#isNew(path)) return "base";
    return mayBeOfProject ? this.#builtElsewhere(path) : "other";
  }

  #asCopy(path: string): Unproved | undefined {
    const file = this.#versions.branchFileAt(path);
    if (file === undefined) return undefined;
    const found = `it loaded the branch's ${file} from ${path.slice(copyBaseOf(path).length)}`;
    const remedy = "Start the service from the repository, and let start.install install its packages";
    return new Unproved(`${found}. ${remedy}`, path.includes("/node_modules/"));
  }

  #builtElsewhere(path: string): Unproved {
    const message = `it ran ${path.slice(copyBaseOf(path).length)}, which it has not built, and which may have the branch's code`;
    return new Unproved(`${message}. ${BUILD_IT}`, path.includes("/node_modules/"));
  }

  /** Each environment runs in a copy of the base's folder, which is gone by now. */
  #lasting(path: string): string {
    const { baseRoot } = this.#versions;
    const copy = copyBaseOf(baseRoot);
    const at = path.lastIndexOf(`${copy}/`);
    if (at >= 0) return withoutLinks(path.slice(at));
    return withoutLinks(path.slice(copyBaseOf(path).length));
  }

  #isInBase(path: string): boolean {
    return isWithin(this.#lasting(path), [this.#versions.baseRoot]);
  }

  /** A file that is gone lay in a temporary folder of the run. */
  #isNew(path: string): boolean {
    return orElse(() => statSync(path).mtimeMs >= this.#beganMs, true);
  }

  #packageOf(path: string): string | undefined {
    const nameIn = (folder: string): string => remembered(this.#names, folder, () => packageNameIn(folder) ?? "");
    return withParents(dirname(path)).map(nameIn).find(Boolean);
  }

  /** Whether a file outside the repository belongs to another package or repository. */
  #isOfOtherProject(path: string): boolean {
    const { root } = this.#versions.changes;
    const original = path.slice(copyBaseOf(path).length);
    if (isWithin(original, [root])) return false;
    const around = foldersAround(dirname(original)).filter((one) => !isWithin(root, [one]));
    const name = around.map(packageNameIn).find(Boolean);
    if (name !== undefined) return !this.#packages.has(name) && name !== packageNameIn(root);
    return around.some((one) => existsSync(join(one, ".git")));
  }

  /** A repository may hold only the settings and the migrations of a ready-made server. */
  #hasCode(): boolean {
    const { files, changed } = this.#versions.changes;
    return [...files, ...changed].some(
      (file) => [SCRIPT, MARKED, UNMARKED].some((kind) => kind.test(file)) && !looksLikeTest(file),
    );
  }
}
