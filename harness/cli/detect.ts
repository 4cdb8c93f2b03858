/** `idemproof detect`: prints how a service treats keys, beside the contract that its target file claims. */
import { Command } from "commander";
import { backendsOf, type EnvironmentChoices } from "../api/run/backends.ts";
import { chosenTarget } from "../api/target/chosen-target.ts";
import { checkHosts } from "../api/target/hosts.ts";
import { ownTarget } from "../api/target/named-target.ts";
import { checkHasKeys } from "../api/target/part-scenarios.ts";
import { firstLook } from "../api/terminal/first-look.ts";
import { several } from "../api/terminal/repeatable-options.ts";
import { exitCodes } from "../core/exit.ts";
import { Failure } from "../core/fail.ts";
import { oneLine } from "../http/shown-response.ts";
import { type Traffic, trafficTo } from "../http/traffic.ts";
import { contracts } from "../model/contracts/list.ts";
import type { Target } from "../model/target/target.ts";
import { Client } from "../operations/detect/client.ts";
import { type ComparedPromise, compared, type Nearness, nearest } from "../operations/detect/promises/compare.ts";
import type { Observation } from "../operations/detect/promises/observation.ts";
import { observe } from "../operations/detect/promises/observe.ts";
import { addDatabaseOption } from "./options/environment-options.ts";
import { TARGET_HELP } from "./options/options.ts";

interface Options extends EnvironmentChoices {
  readonly allowHost?: readonly string[];
  readonly json?: boolean;
}

export function detectCommand(): Command {
  return addDatabaseOption(new Command("detect").argument("[target]", TARGET_HELP))
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--json", "print the result as JSON")
    .action(async (path: string | undefined, options: Options) => {
      process.exitCode = await detect(path ?? ownTarget(), options);
    });
}

async function detect(path: string, options: Options): Promise<number> {
  const target = await chosenTarget(path);
  checkHasKeys(target, "detect");
  if (Object.values(target.file.deliveries ?? {}).some(({ queue }) => queue !== undefined)) {
    throw new Failure(
      "usage",
      `${path}: found messages of a queue, expected HTTP requests whose responses show a contract: test a consumer with \`run\``,
    );
  }
  checkHosts(target.file, options.allowHost ?? []);
  const observations = await firstLook(
    target,
    { skipAddressCheck: false, ...backendsOf(options) },
    ({ urls }, signal) => observeAll(target, trafficTo(urls, signal)),
  );
  const found = {
    target: target.file.name,
    contract: target.contract.id,
    promises: compared(target.contract, observations),
    nearest: nearest(contracts, observations),
  };
  process.stdout.write(options.json ? `${JSON.stringify(found, null, 2)}\n` : asText(found));
  return exitCodes.pass;
}

async function observeAll(target: Target, traffic: Traffic): Promise<readonly Observation[]> {
  const first = await Client.open(traffic, target);
  const names = Object.keys(target.file.operations);
  const all: Observation[] = [];
  for (const name of names) {
    const found = await observe(first.for(target, name), name === names[0] ? undefined : first);
    all.push(...found.map((one) => (names.length === 1 ? one : { ...one, seen: `${name}: ${one.seen}` })));
  }
  return all;
}

interface Detected {
  readonly target: string;
  readonly contract: string;
  readonly promises: readonly ComparedPromise[];
  readonly nearest: readonly Nearness[];
}

function asText({ target, contract, promises, nearest: near }: Detected): string {
  const words = (value: unknown): string =>
    oneLine(JSON.stringify(value).replaceAll('"', "").replaceAll(/[,:]/g, "$& "));
  const [promiseWidth, observedWidth] = (["promise", "observed"] as const).map((name) =>
    Math.max(...promises.map((one) => words(one[name]).length)),
  );
  const row = (mark: string, promise: string, observed: string, claimed: string): string =>
    `${mark} ${promise.padEnd(promiseWidth ?? 0)}  ${observed.padEnd(observedWidth ?? 0)}  ${claimed}`;
  const lines = promises.flatMap(({ promise, claimed, observed, agrees, seen }) => [
    row(agrees ? " " : "≠", promise, words(observed), words(claimed)),
    ...(agrees ? [] : [`    ${oneLine(seen)}`]),
  ]);
  const open = promises.filter(({ agrees, observed }) => agrees && observed === "undocumented").length;
  return [
    `idemproof detect ${target}  contract ${contract}`,
    row(" ", "promise", "the service", "the file"),
    ...lines,
    `${promises.filter(({ agrees }) => !agrees).length} of ${promises.length - open} promises differ; the responses say nothing about ${open} more`,
    `nearest published contracts: ${near.map(({ id, agreeing, of }) => `${id} (${agreeing} of ${of})`).join(", ")}`,
    "",
  ].join("\n");
}
