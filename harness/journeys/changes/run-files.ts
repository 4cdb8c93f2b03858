/** Finds the files that a target file refers to: its tests, its scripts, and its snapshots. */
import { posix } from "node:path";
import { orElse } from "../../core/or-else.ts";
import type { ProjectCode } from "./project-code.ts";
import { isCode, isPython } from "./syntax/languages.ts";

/** The commands and files of a run that `--since` needs to know. All paths are relative to the repository's root. */
export interface RunSetup {
  /** The folder in which the commands run. */
  readonly directory: string;
  /** All strings under `start` and `work` in the target file. */
  readonly start: readonly string[];
  /** The test commands and the recording files of the journeys. */
  readonly tests: readonly string[];
  /** The paths of the target file, its snapshots, and its known-failures file. */
  readonly answers: readonly string[];
  /** The folders into which runs write their reports. */
  readonly outputs: readonly string[];
  /** The target file's `untestedCode`: the names of the code blocks that the user allows to stay untested. */
  readonly accepted: readonly string[];
}

export interface RunFiles extends Pick<RunSetup, "directory" | "answers" | "outputs" | "accepted"> {
  /** The text of the start commands, plus that of the npm scripts and shell scripts that they call. */
  readonly startText: string;
  readonly testText: string;
  /** For each path or module name in the start commands, the files that it may refer to. */
  readonly startFiles: readonly (readonly string[])[];
  readonly testFiles: readonly string[];
}

const TEST_FOLDER = /(^|\/)(tests?|__tests__|__mocks__|e2e|spec)\//;
const TEST_NAME = /([._-](test|spec|e2e)|\.(unit|cy)|[a-z]Tests?)\.\w+$|(^|\/)(test_\w+|conftest|tests)\.py$/;
/**
 * Matches one command of a package manager, such as `npm run build`. Script names are searched only inside such a
 * command, so that the shell's `test` in `test -d x || npm ci` is not taken for the script `test`.
 */
const SCRIPT_CALL = /\b(npm|pnpm|yarn|bun|run-[sp]|node --run)\b(\\\n|[^;&|\n])*/g;
const TEST_SETUP = /(^|\/)(conftest|[\w.-]*setup[\w.-]*)\.\w+$/i;
/** Matches files that a build tool or a migration tool reads before the service starts. */
const TOOL_SETTINGS =
  /((?<!lint|prettier|test|jest|playwright|tailwind|css)\.config\.\w+|(^|\/)(knexfile\.\w+|setup\.py|env\.py))$|(^|\/)(migrations?|seed(er)?s|fixtures)\/|(^|\/)prisma\/seed/;

export function isReadByTool(file: string): boolean {
  return TOOL_SETTINGS.test(file);
}

export function looksLikeTest(file: string): boolean {
  return TEST_FOLDER.test(file) || hasTestName(file);
}

export function hasTestName(file: string): boolean {
  return TEST_NAME.test(file);
}

export function runFilesOf(
  { directory, start, tests, answers, outputs, accepted }: RunSetup,
  code: ProjectCode,
): RunFiles {
  const named = (text: string): readonly string[] => filesNamedIn(text, code.changes.files).flat();
  const scripts: Record<string, string> = orElse(
    () => JSON.parse(code.textOf(posix.join(directory, "package.json"))).scripts ?? {},
    {},
  );
  const expanded = (commands: readonly string[]): string => {
    const texts = new Set(commands);
    for (const text of texts) {
      const words = (text.match(SCRIPT_CALL) ?? []).flatMap((call) =>
        call.replace(/\bci\b/, "ci install").split(/[\s"'()]+|\bnpm:/),
      );
      for (const [name, script] of Object.entries(scripts))
        if (words.includes(name) || words.includes(name.replace(/^(pre|post)/, ""))) texts.add(script);
      for (const file of named(text.replace(/\bmake\b/, "Makefile")))
        if (/(\.sh|Makefile)$/.test(file)) texts.add(code.textOf(file));
    }
    return [...texts].join("\n");
  };
  const testFiles = tests.flatMap((test) => {
    const text = expanded([test]);
    const isOfPython = /\b(pytest|unittest)\b|manage\.py test/.test(text);
    const all = code.files.filter((file) => looksLikeTest(file) && (isPython(file) || !isOfPython));
    const own = named(text);
    const hasRunner = /\b(pytest|unittest|jest|vitest|mocha|playwright|ava|tap)\b|--test\b|manage\.py test/.test(text);
    // If the test command names test files, add only setup files such as `conftest.py`. Otherwise, a test runner may
    // discover any test file, so add them all.
    return [
      ...own,
      ...all.filter((file) =>
        own.some((one) => isCode(one) && looksLikeTest(one))
          ? hasRunner && TEST_SETUP.test(file)
          : hasRunner || (own.length === 0 && !text.split(/\s+/).some(isCode)),
      ),
    ];
  });
  const startText = expanded(start);
  return {
    directory,
    answers,
    outputs,
    accepted,
    startText,
    testText: expanded(tests),
    startFiles: filesNamedIn(startText, code.changes.files),
    testFiles,
  };
}

/**
 * Finds the source files that commands name, as in `python -m shop.seed`, `node dist/seed.js`, or `manage.py seed`.
 * Returns a list of possible files for each name.
 */
function filesNamedIn(text: string, files: readonly string[]): readonly (readonly string[])[] {
  const withoutEnding = (path: string): string => path.replace(/\.([cm]?[jt]s|py)$/, "");
  const words = text
    .split(/[^\p{L}\d_./@-]+/u)
    .map((word) => word.replace(/^(\.*\/|(dist|build|out)\/)+/, ""))
    .filter(Boolean);
  const modules = [...text.matchAll(/(?:-m|node|tsx|import|from) +([\w./]+)/g)].map(([, name = ""]) =>
    name.replaceAll(".", "/"),
  );
  const commands = text.includes("manage.py") ? words.map((word) => `commands/${word}`) : [];
  const ends = [...words.filter((word) => /[./]|^Makefile$/.test(word)).map(withoutEnding), ...modules, ...commands];
  const paths = files.map((file) => `/${withoutEnding(file)}`);
  return [...new Set(ends)].map((end) => `/${end}`).map((end) => files.filter((_, at) => paths[at]?.endsWith(end)));
}
