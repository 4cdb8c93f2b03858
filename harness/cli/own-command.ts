/** The command that runs this program, for lines to paste. It depends on how the user called it. */
import { delimiter, dirname, join, relative, resolve, sep } from "node:path";
import { shellWord } from "./options.ts";

export interface Caller {
  /** The path of the program, as Node.js was given it. */
  readonly program: string;
  /** The folder in which the user works. */
  readonly directory: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export function ownCommand(
  command: "run" | "replay" | "bench" | "check" | "client" | "stutter" = "run",
  caller = currentCaller(),
): string {
  if (caller.env["npm_lifecycle_event"] === "start") {
    return command === "run" ? "npm start --" : `npm run -s idemproof -- ${command}`;
  }
  return `${programIn(caller)} ${command}`;
}

function currentCaller(): Caller {
  return { program: process.argv[1] ?? "", directory: process.cwd(), env: process.env };
}

/** `npx idemproof` where no folder above has it installed would download a package of that name. */
function programIn({ program, directory, env }: Caller): string {
  const folder = dirname(program);
  if (folder.endsWith(join("node_modules", ".bin")) && isWithin(directory, resolve(folder, "..", ".."))) {
    return "npx idemproof";
  }
  // npx adds the folder of a package to PATH for one command only.
  const isOnPath = !folder.split(sep).includes("node_modules") && (env["PATH"] ?? "").split(delimiter).includes(folder);
  return isOnPath ? "idemproof" : `node ${shellWord(relative(directory, program))}`;
}

function isWithin(directory: string, parent: string): boolean {
  return directory === parent || directory.startsWith(parent + sep);
}
