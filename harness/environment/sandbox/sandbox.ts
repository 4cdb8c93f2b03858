/** The sandbox of one environment. It keeps the target from the developer's data and from real providers. */
import { resolve } from "node:path";
import { warn } from "../../core/warning.ts";
import type { Target } from "../../model/target/target.ts";
import type { Reaper } from "../process/reaper.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import type { ServerOptions } from "../server-options.ts";
import { provedSandbox } from "./availability.ts";
import { noteBlock } from "./blocks.ts";
import { policyOf } from "./policy.ts";
import type { Confine } from "./proof.ts";

const LIST = new Intl.ListFormat("en", { type: "disjunction" });
/** They run on this machine, also beside a compose stack. */
const STEPS = ["install", "migrate", "prepare", "seed"] as const;
const AT_RISK = "so the service can reach your own databases and real providers";
/** Each environment of a run would say the same. */
const said = new Set<string>();

export class Sandbox {
  readonly #confine: Confine;
  readonly #allow: readonly string[];

  private constructor(confine: Confine, allow: readonly string[]) {
    this.#confine = confine;
    this.#allow = allow;
  }

  /** Proves the sandbox, and says what it does not cover. Null: the target runs without one. */
  static async open(reaper: Reaper, target: Target, options: ServerOptions): Promise<Sandbox | null> {
    const { start } = target.file;
    if (start === undefined || start.sandbox === false) return null;
    if (start.compose !== undefined) {
      const outside = STEPS.filter((step) => start[step] !== undefined).map((step) => `start.${step}`);
      return outside.length === 0 ? null : sayOnce(`the isolation of the stack does not cover ${LIST.format(outside)}`);
    }
    if (start.sandbox === undefined) return sayOnce(`no sandbox, ${AT_RISK}. Add \`sandbox: true\` to start`);
    const proof = await provedSandbox(reaper, resolve(target.directory, start.directory ?? "."));
    if (typeof proof === "string") return sayOnce(`this machine has no sandbox, ${AT_RISK}: ${proof}`);
    reaper.onBlock = (block) => noteBlock(target, block);
    const gaps = [
      ...(start.install === undefined ? [] : ["start.install"]),
      ...(usesGivenServer(options) ? ["other databases on a server that you gave to this run"] : []),
      ...proof.gaps,
      "UDP",
      "files that are not databases",
    ];
    if (!gaps.every((gap) => said.has(gap))) warn(`the sandbox is on. It does not cover ${LIST.format(gaps)}`);
    for (const gap of gaps) said.add(gap);
    return new Sandbox(proof.confine, start.sandbox === true ? [] : start.sandbox.allow);
  }

  /** `names`: the values of `${name}` for this command. */
  confine(command: StartCommand, names: Readonly<Record<string, string>>): StartCommand {
    return this.#confine(command, policyOf(names, this.#allow, command.directory));
  }
}

function usesGivenServer({ database }: ServerOptions): boolean {
  const variables = ["IDEMPROOF_MYSQL_URL", "IDEMPROOF_REDIS_URL", "IDEMPROOF_AMQP_URL"];
  return database?.kind === "url" || variables.some((name) => process.env[name]);
}

function sayOnce(text: string): null {
  if (!said.has(text)) warn(text);
  said.add(text);
  return null;
}
