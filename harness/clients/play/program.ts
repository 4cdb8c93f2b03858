/** The program under test: how it is started, and how it reports the result of its operation. */
import { readFile } from "node:fs/promises";
import { filledIn } from "../../core/placeholder.ts";
import { type ClientFile, TOLD } from "../../model/client/client.ts";
import type { RoundEnd } from "../../model/client/client-history.ts";
import { environmentSecrets } from "../../model/target/secrets.ts";
import { type Exit, ownEnvironment } from "../../service/process/reaper.ts";
import type { StartCommand } from "../../service/process/reaper-messages.ts";
import type { Names } from "../../service/start/target-command.ts";

export interface Program {
  /** A line for a shell, or a program with its arguments. */
  readonly command: string | readonly string[];
  readonly directory: string;
  /** The variable that gets the URL of the server. */
  readonly urlVariable: string;
}

/**
 * Node.js, OpenSSL, Go, Python's requests, curl, and the AWS libraries read the certificate authority to trust from
 * these variables.
 */
const AUTHORITY_VARIABLES = [
  "NODE_EXTRA_CA_CERTS",
  "SSL_CERT_FILE",
  "REQUESTS_CA_BUNDLE",
  "CURL_CA_BUNDLE",
  "AWS_CA_BUNDLE",
];

export function startOf(program: Program, { env, tls }: ClientFile, names: Names, log: string): StartCommand {
  const { command, directory, urlVariable } = program;
  const own = ownEnvironment();
  const direct = [own["no_proxy"] ?? own["NO_PROXY"] ?? [], "127.0.0.1,localhost"].flat().join(",");
  const variables = Object.entries({
    [urlVariable]: "${url}",
    IDEMPROOF_OPERATION: "${operation}",
    IDEMPROOF_STATE: "${state}",
    ...(tls && Object.fromEntries(AUTHORITY_VARIABLES.map((name) => [name, "${ca}"]))),
    ...env,
  }).map(([name, value]) => [name, filledIn(String(value), names)]);
  // Always uses a shell, which prints a clear error if the program does not exist.
  const words = typeof command === "string" ? [command] : ['exec "$@"', "sh", ...command];
  return {
    file: "/bin/sh",
    args: ["-c", ...words.map((word) => filledIn(word, names))],
    env: { ...own, no_proxy: direct, NO_PROXY: direct, ...Object.fromEntries(variables) },
    directory,
    log,
    secrets: environmentSecrets(),
    stopSignal: "SIGTERM",
  };
}

export async function toldBy({ outcome = {} }: ClientFile, { code }: Exit, log: string): Promise<RoundEnd["told"]> {
  const { exit, output } = outcome;
  if (output !== undefined) {
    const patterns = TOLD.flatMap((told) => (output[told] ? [{ told, pattern: new RegExp(output[told]) }] : []));
    for (const line of (await readFile(log, "utf8")).split(/\r?\n/).reverse()) {
      // "not paid" matches a pattern for "paid" too, so the pattern for success has the lowest priority.
      const found = patterns.findLast(({ pattern }) => pattern.test(line));
      if (found !== undefined) return found.told;
    }
  }
  return exit?.[String(code)] ?? (code !== 0 ? "error" : output === undefined ? "succeeded" : null);
}
