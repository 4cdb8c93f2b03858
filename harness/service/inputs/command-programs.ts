/** Finds the scripts and programs that shell commands may run. */

import { readSync } from "node:fs";
import { basename, delimiter, dirname, join, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { projectText, withOpenFile } from "../machine/files.ts";
import { pathFrom, withParents } from "../sandbox/paths.ts";
import { isFile } from "./named-paths.ts";

const WORD = /[\p{L}\w~./][\p{L}\w./@+:-]*/gu;
const PACKAGE_MANAGER = /\b(npm|pnpm|yarn|bun)\b/;
/** A module is no program, and the packages of the Python that makes an environment are not in that environment. */
const NO_PROGRAM = /\S*python[\d.]* -m venv\b|(?<=python[\d.]* )-m \S+/g;
const SHELL = /^(ba|da|z)?sh$/;
/** A call in a source file that starts a program. */
const SPAWN = /\b(?:exec\w*|spawn\w*|system|Popen|subprocess\.\w+|Command)\(\s*\[?\s*["'`]([a-z][\w.-]*)/g;

export interface Programs {
  /** The commands, and the text of the scripts that they run. */
  readonly scripts: string;
  /** The files that those name, with their interpreters. A link is not resolved, because its place selects a Python environment. */
  readonly paths: readonly string[];
}

/** `ownPath` is the `PATH` that the target file gives the commands. */
export function programsOf(commands: readonly string[], directory: string, ownPath = ""): Programs {
  const searched = searchedFolders(directory, ownPath);
  const scripts = new Set(commands);
  const paths = new Set<string>();
  const find = (word: string): string | undefined =>
    (word.includes("/") ? [""] : [...searched, directory])
      .map((folder) => resolve(directory, join(folder, word)))
      .map((path) => (word.startsWith("~/") ? join(pathFrom("/", dirname(word)), basename(word)) : path))
      .find(isFile);
  for (const script of scripts) {
    const words = [...new Set(script.replaceAll(NO_PROGRAM, "").match(WORD))];
    if (PACKAGE_MANAGER.test(script)) for (const one of packageScriptsOf(words, directory)) scripts.add(one);
    if (words.includes("make")) scripts.add(projectText(join(directory, "Makefile")));
    for (const path of words.flatMap((word) => find(word) ?? [])) {
      if (paths.has(path)) continue;
      paths.add(path);
      const interpreter = interpreterOf(path);
      const isShellScript = path.endsWith(".sh") || SHELL.test(basename(interpreter));
      // The scripts of installed tools name many programs that they rarely run.
      const isOfUser = !searched.includes(dirname(path));
      scripts.add(isShellScript && isOfUser ? projectText(path) : interpreter);
    }
  }
  return { scripts: [...scripts].join("\n"), paths: [...paths] };
}

/** The names of the programs that a source file starts. */
export function programsSpawnedIn(text: string): readonly string[] {
  return [...text.matchAll(SPAWN)].map(([, name = ""]) => name);
}

/** npm and npx add folders of packages to `PATH`. Those of the project count here with or without them. */
function searchedFolders(directory: string, ownPath: string): readonly string[] {
  const given = [ownPath, process.env["PATH"] ?? ""].flatMap((one) => one.split(delimiter));
  return [
    ...withParents(directory).map((folder) => join(folder, "node_modules/.bin")),
    ...given.flatMap((one) => (one === "" || one.includes("node_modules") ? [] : resolve(directory, one))),
  ];
}

function packageScriptsOf(words: readonly string[], directory: string): readonly string[] {
  const scripts: object = orElse(() => JSON.parse(projectText(join(directory, "package.json"))).scripts, null) ?? {};
  const isRun = (name: string): boolean => words.includes(name) || words.includes(name.replace(/^(pre|post)/, ""));
  return Object.entries(scripts).flatMap(([name, script]) => (isRun(name) ? String(script) : []));
}

/** The program in the file's first line, such as `python3` in `#!/usr/bin/env python3`. Empty if it has none. */
function interpreterOf(path: string): string {
  const head = Buffer.alloc(256);
  const length = orElse(() => withOpenFile(path, (file) => readSync(file, head)), 0);
  return /^#! *(?:\S*\/env +(?:-S +)?)?(\S+)/.exec(head.toString("utf8", 0, length))?.[1] ?? "";
}
