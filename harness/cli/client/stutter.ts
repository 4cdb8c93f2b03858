/** `idemproof stutter --to <url> -- <command>`: runs a team's own tests through a proxy that repeats keyed requests. */
import { once } from "node:events";
import { connect } from "node:net";
import { Command, InvalidArgumentError } from "commander";
import { checkHosts } from "../../api/target/hosts.ts";
import { several } from "../../api/terminal/repeatable-options.ts";
import { stutterRunner } from "../../clients/play/stutter-runner.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { hostOf } from "../../core/host.ts";
import { durationMs } from "../options/duration.ts";
import { addProgramOptions, chosenProgram, type ProgramOptions } from "./client-options.ts";
import { runProgram } from "./client-run.ts";

interface Options extends ProgramOptions {
  readonly to: URL;
  readonly allowHost?: readonly string[];
}

const TESTS_MINUTES = 10;
const CONNECT_MS = 5_000;

export function stutterCommand(): Command {
  const command = new Command("stutter").requiredOption(
    "--to <url>",
    "the running API, such as http://127.0.0.1:3000",
    apiUrl,
  );
  return addProgramOptions(command)
    .option("--timeout <time>", `how long one run of the tests may take (default: ${TESTS_MINUTES}m)`, durationMs)
    .option("--allow-host <host>", "allow requests to this remote host", several)
    .action(async (words: readonly string[], options: Options) => {
      const { to, allowHost = [], timeout = TESTS_MINUTES * 60_000 } = options;
      checkHosts({ name: "the API", urls: [to.href] }, allowHost);
      const chosen = await chosenProgram("stutter", words, options);
      await checkRunning(to);
      process.exitCode = await runProgram(stutterRunner(chosen.client, to, timeout), chosen, options);
    });
}

function apiUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url !== null && /^https?:$/.test(url.protocol) && url.username + url.password + url.search === "") return url;
  throw new InvalidArgumentError("Expected a URL such as http://127.0.0.1:3000, without a login or a query.");
}

async function checkRunning(url: URL): Promise<void> {
  const socket = connect(Number(url.port || (url.protocol === "https:" ? 443 : 80)), hostOf(url));
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
  } catch (error) {
    throw new Failure(
      "not-ready",
      `--to: nothing responds at ${url.origin} (${messageOf(error)}). Start the API first`,
      { cause: error },
    );
  } finally {
    socket.destroy();
  }
}
