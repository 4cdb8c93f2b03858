/** Why `docker compose config` failed, and what to do. */
import { fixLine } from "../start/likely-fix.ts";
import { unsetFix } from "./unset-variables.ts";

/** Captures only the start of the error. Compose then quotes the line, which may hold a secret. */
const ENV_FILE_LINE = /failed to read (.+?): line (\d+): (unterminated quoted value|unexpected character|[a-z ]+)/;
const MISSING = /couldn't find env file: (.+)|env file (.+?) not found|open (.+?): no such file or directory/;

export function configProblem(
  { code, message }: { readonly code?: unknown; readonly message: string },
  stderr: string,
): string {
  if (code === "ENOENT") return "found no docker command: install Docker with its Compose plugin";
  if (/is not a docker command|unknown command: docker|unknown flag: --(file|format|env-file|profile)/.test(stderr))
    return "found no `docker compose` command: install the Compose plugin of Docker, version 2 or newer";
  const [, file, line, cause] = ENV_FILE_LINE.exec(stderr) ?? [];
  if (file !== undefined) {
    if (stderr.includes("\\x00")) return `${file}: found UTF-16, which Compose cannot read: save the file as UTF-8`;
    return `${file}:${line}: Compose cannot read this line or one above it (${cause?.trim()}), expected NAME=value`;
  }
  const missing = MISSING.exec(stderr)?.slice(1).find(Boolean);
  if (missing !== undefined) return `found no file ${missing}: create it, or correct its path`;
  const lines = stderr.split("\n").filter((one) => one.trim() !== "" && !/level=warn|^WARN/.test(one));
  return `docker compose cannot read the file: ${lines.join("; ") || message}${fixLine(unsetFix(stderr))}`;
}
