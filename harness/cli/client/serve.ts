/** `idemproof serve`: runs only the mock processor, an API that supports idempotency keys. */

import { once } from "node:events";
import { Command, InvalidArgumentError } from "commander";
import { expectSignal, interruption } from "../../api/terminal/interruption.ts";
import { several } from "../../api/terminal/repeatable-options.ts";
import { readClient } from "../../clients/client-file.ts";
import { isResponseFault, RESPONSE_FAULTS, type ResponseFault } from "../../model/client/response-fault.ts";
import { PRESETS } from "../../service/mocks/presets/list.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { listen } from "../../service/processor/addresses.ts";
import { mockApi } from "../../service/processor/mock-api.ts";
import { upToMs } from "../options/duration.ts";
import { addServerOptions, type ServerOptions } from "./client-options.ts";

interface Options extends ServerOptions {
  readonly fault?: readonly ResponseFault[];
  readonly delay: number;
  readonly json?: boolean;
}

export function serveCommand(): Command {
  const command = new Command("serve").argument(
    "[client.yaml]",
    "a YAML file with the mock's contract and responses, in the format that `client` reads",
  );
  const faults = Object.entries(RESPONSE_FAULTS).map(([name, words]) => `  ${name.padEnd(12)} ${words}`);
  return addServerOptions(command)
    .option(
      "--fault <names>",
      "the faults for the first requests with each key; lost,503 drops the first response, and returns 503 to the retry",
      responseFaultsOf,
    )
    .option("--delay <time>", "how long each key's first request takes, such as 500ms", upToMs(600_000, 0), 0)
    .option("--json", "print the result as JSON")
    .addHelpText("after", ["", "Faults:", ...faults].join("\n"))
    .action(serve);
}

async function serve(path: string | undefined, options: Options): Promise<void> {
  const stopped = once(interruption(), "abort");
  const client = await readClient(path, options);
  await using reaper = new Reaper();
  // Uses the Stripe preset only if the client file does not define its own success response.
  const isStripe = client.contract.id === "stripe-v1" && client.file.answers.success === undefined;
  const api = mockApi(client, {
    mishaps: options.fault ?? [],
    workMs: options.delay,
    preset: isStripe ? PRESETS.stripe : undefined,
  });
  using addresses = await listen(api, client.file, reaper, options.port);
  const { url, ...others } = addresses.names;
  const more = Object.entries(others).flatMap(([name, value]) => (/^(url|ca)/.test(name) ? `${name} ${value}` : []));
  expectSignal();
  process.stdout.write(`${options.json ? JSON.stringify(addresses.names) : [url, ...more].join("\n")}\n`);
  console.error(
    `This mock API follows the contract ${client.contract.id} on any path. GET /lab/account shows what took effect. Ctrl-C stops it.`,
  );
  await stopped;
}

function responseFaultsOf(text: string, before: readonly ResponseFault[] | undefined): readonly ResponseFault[] {
  const names = several(text, before);
  if (names.every(isResponseFault)) return names;
  throw new InvalidArgumentError(`Expected any of ${Object.keys(RESPONSE_FAULTS).join(", ")}.`);
}
