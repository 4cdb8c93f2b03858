/** Asks the operating system what the processes of a group execute. */
import { spawnSync } from "node:child_process";
import { readlinkSync } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { programsOf } from "../inputs/command-programs.ts";
import { fileText } from "../machine/files.ts";
import { TOOL_LIMIT } from "../machine/program.ts";
import { childrenByParent, idsIn, workingMembersOf } from "../process/process-group.ts";

export interface ProcessFacts {
  readonly pid: number;
  readonly program: string;
  /** The arguments, with those in an `@file` of Java. */
  readonly args: readonly string[];
  readonly directory: string;
  /** The entries of `PYTHONPATH`, if the system shows them. */
  readonly pythonPath: readonly string[];
  /** The archives of code that the process has open. */
  readonly archives: readonly string[];
  /** A process with children may be a launcher, such as npm. */
  readonly hasChildren: boolean;
}

const ARCHIVE = /\.(jar|war)$/;

/** Leaves out each shell that only waits. `directory` is the folder in which the group has started. */
export function processesOf(group: number, directory: string): readonly ProcessFacts[] {
  return process.platform === "linux" ? processesInProc(group) : processesByPs(group, directory);
}

function processesInProc(group: number): readonly ProcessFacts[] {
  const children = childrenByParent();
  return workingMembersOf(group).flatMap((pid) => {
    const endOf = (link: string) => orElse(() => readlinkSync(`/proc/${pid}/${link}`).replace(/ \(deleted\)$/, ""), "");
    const args = fileText(`/proc/${pid}/cmdline`).split("\0").slice(1).filter(Boolean);
    const facts = {
      pid,
      program: endOf("exe"),
      pythonPath: /(?:^|\0)PYTHONPATH=([^\0]*)/.exec(fileText(`/proc/${pid}/environ`))?.[1]?.split(":") ?? [],
      args: args.flatMap((one) => (one.startsWith("@/") ? fileText(one.slice(1)).split(/["\s]+/) : one)),
      directory: endOf("cwd"),
      archives: idsIn(`/proc/${pid}/fd`).flatMap((id) => [endOf(`fd/${id}`)].filter((path) => ARCHIVE.test(path))),
      hasChildren: children.has(pid),
    };
    return facts.program === "" ? [] : facts;
  });
}

/** For macOS, which has no `/proc`. There, `comm` is the path by which the program was called. */
export function processesByPs(group: number, directory: string): readonly ProcessFacts[] {
  const rowsOf = (column: string) => {
    const { stdout } = spawnSync("ps", ["-Aww", "-o", `pid=,ppid=,pgid=,${column}=`], {
      encoding: "utf8",
      ...TOOL_LIMIT,
    });
    const rows = [...(stdout ?? "").matchAll(/^ *(\d+) +(\d+) +(\d+) +(.*)$/gm)];
    return rows.flatMap(([, pid, parent, of, text = ""]) => (Number(of) === group ? { pid, parent, text } : []));
  };
  const lines = rowsOf("args");
  return rowsOf("comm").flatMap(({ pid, text: program }) => {
    const hasChildren = lines.some(({ parent }) => parent === pid);
    if (hasChildren && /(^|\/)(ba|da|z)?sh$/.test(program)) return [];
    const args = lines.find((one) => one.pid === pid)?.text.split(" ") ?? [];
    const path = program.includes("/") ? program : (programsOf([program], directory).paths[0] ?? `/bin/${program}`);
    return {
      pid: Number(pid),
      pythonPath: [],
      program: path,
      args: args.slice(1),
      directory,
      archives: [],
      hasChildren,
    };
  });
}
