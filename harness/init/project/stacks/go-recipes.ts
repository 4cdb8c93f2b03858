/** Translates the recipes of a Go project's Makefile, so that they run the program that `init` builds. */
import { normalize } from "node:path";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { madeCommands, madeMigration, madeStart } from "../makefile.ts";
import { chained } from "./stack.ts";

export interface GoRecipes {
  /** `go build`, with the Makefile's settings that change the compiled code. Go's cache then serves both builds. */
  readonly build: string;
  readonly start: string | undefined;
  readonly migrate: string | undefined;
}

export const GO_PROGRAM = ".idemproof/server";

const BUILD = /\bgo build\b.* -o[ =](\S+)/;
const SETTINGS = /(?<= )-(trimpath|buildvcs=false|tags[= ]([\w,]+|"[\w, ]+"))(?= )/g;

/** `server` is the service's main package, such as `./cmd/api`. */
export function goRecipes(files: ProjectFiles, server: string): GoRecipes {
  const isServer = (path: string): boolean => folderOf(path) === folderOf(server);
  const [start, migration] = [madeStart(files).slice(-1), madeMigration(files)];
  const programs = [...start, ...migration].map((command) => normalize(command.replace(/ .*/, "")));
  const builds = madeCommands(files).flatMap((line) => {
    const [, output] = BUILD.exec(line) ?? [];
    const last = line.replace(/.* /, "");
    const isOwn = output !== undefined && isServer(last.endsWith(output) ? "." : last);
    return isOwn && programs.includes(normalize(output)) ? { line, output: normalize(output) } : [];
  });
  const translated = (command: string): string | undefined => {
    const [head = "", path, program = ""] = /^go run (\S+)|^(\S+)/.exec(command) ?? [];
    const isOwn = path === undefined ? builds.some(({ output }) => output === normalize(program)) : isServer(path);
    return isOwn ? GO_PROGRAM + command.slice(head.length) : undefined;
  };
  const { line = "" } = builds[0] ?? {};
  const steps = migration.map(translated);
  return {
    build: [...(line.match(/\bCGO_ENABLED=[01]/) ?? []), "go build", ...(line.match(SETTINGS) ?? [])].join(" "),
    start: start.map(translated)[0],
    migrate: steps.includes(undefined) ? undefined : chained(...steps),
  };
}

function folderOf(path: string): string {
  return normalize(`./${path.replace(/[^/]*\.go$/, "")}/`);
}
