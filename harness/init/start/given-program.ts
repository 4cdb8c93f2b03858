/** Adapts the build that `init` detected when `--start` names an already built program. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { hasBuildStep } from "../../service/start/built-program.ts";
import type { Project } from "../project/project.ts";
import { scriptsRunBy } from "../project/stacks/package-scripts.ts";
import { chained } from "../project/stacks/stack.ts";

interface Build {
  readonly install: string | undefined;
  readonly built?: string;
  readonly note?: string;
  /** The user's own binary, if it replaces the Go program that `init` would build. */
  readonly binary?: string;
}

const JAR = /-jar +["']?((?:[\w.-]+\/)*(?:target|build)\/[\w./*-]+\.[jw]ar)/;
const SCRIPT = /\bnode (?:\S+ )*?((?:[\w.@-]+\/)*(?:dist|build|out)\/[\w./-]+)/;
const BINARY = /^(?:\w+=\S* +)*(?:exec +)?([\w.-]*\/[\w./-]+)/;
const GO_SERVER = /^(?:CGO_ENABLED=\d )?go build [^&]*?-o \.idemproof\/server \S+( && |$)/;
const BUILD = "npm run build";
const COMPILES = /\b(nest start|ts-node|go run|spring-boot:run|bootRun)\b/;

export function buildFor(command: string, install: string | undefined, { files, stack }: Project): Build {
  const scripts = scriptsRunBy(files, command)
    .map(({ text }) => text)
    .join("\n");
  const [compiler] = COMPILES.exec(`${command}\n${scripts}`) ?? [];
  if (compiler !== undefined && !COMPILES.test(stack?.command ?? compiler))
    return {
      install,
      note: `\`${compiler}\` compiles at each start. Without --start, init builds once and starts the result`,
    };
  const [, binary = ""] = BINARY.exec(command) ?? [];
  const isOwnBinary = !binary.includes(".idemproof") && orElse(() => readFileSync(binary).includes(0), false);
  if (isOwnBinary && install !== undefined && GO_SERVER.test(install)) {
    const rest = install.replace(GO_SERVER, "") || undefined;
    return { install: rest, ...(rest === undefined && { built: binary }), binary, note: unbuiltNote(binary) };
  }
  // Sets no `built` if `install` has a further step that must always run, such as downloading a broker.
  if (install?.endsWith(stack?.install ?? "") === false) return { install };
  const [, folder = "."] = /\bcd ([\w./@-]+)/.exec(command) ?? [];
  const built = programIn(command, folder) ?? programIn(scripts, files.directory);
  if (built === undefined) return { install };
  if (hasBuildStep(install)) return { install, built };
  return scriptsRunBy(files, BUILD).length > 0
    ? { install: chained(install, BUILD), built }
    : { install, built, note: unbuiltNote(built) };
}

function unbuiltNote(program: string): string {
  return `a run does not build ${program}: build it after each change, or write that command into start.install`;
}

function programIn(command: string, folder: string): string | undefined {
  const [, name] = JAR.exec(command) ?? SCRIPT.exec(command) ?? [];
  if (name === undefined) return undefined;
  const path = join(folder, name);
  if (/\.([cm]?js|[jw]ar)$/.test(path)) return path;
  return existsSync(join(path, "index.js")) ? join(path, "index.js") : `${path}.js`;
}
