/**
 * Collects and explains the accesses that the sandbox has blocked. They are kept per target, because all environments
 * of a run hit the same blocks.
 */

import { relative, resolve } from "node:path";
import { type Blocked, Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import type { Target } from "../../model/target/target.ts";
import { fixLine } from "../start/likely-fix.ts";
import { withoutLinks } from "./paths.ts";
import { addressText, type Block, isLoopback } from "./policy.ts";
import { type Holder, holderOf } from "./project-search.ts";

interface Noted {
  readonly block: Block;
  /** Explains the block. The first call searches the project's files. */
  readonly explain: () => Promise<Blocked>;
}

/** Limit for the blocks shown, so that they do not hide the rest of the output. */
const SHOWN_MAX = 5;
/** The short advice in a warning. An error message has the details. */
const WAYS_ON = "Let the service take it from a variable in start.env, or add it to start.sandbox.allow.";
const HTTPS_PORT = 443;
const NAME_BY_PORT: Readonly<Record<number, string>> = { 3306: '"${mysql}"', 5672: '"${amqp}"', 6379: '"${redis}"' };
const ANY_NAME = '"${postgres}" or "${dependency.NAME}"';
const MAIL_PORTS = [25, 465, 587, 1025];
const MAIL_ADVICE =
  "To test its mails, add dependencies: { smtp: { preset: smtp } }, and give it ${dependency.smtp.host} and ${dependency.smtp.port}.";
const LIST = new Intl.ListFormat("en");

/** The blocked accesses, keyed by target and then by the blocked address or path. */
const noted = new Map<string, Map<string, Noted>>();

/** Records a blocked access and warns immediately, because the service may keep retrying until its start times out. */
export function noteBlock(target: Target, block: Block): void {
  const known = noted.get(idOf(target)) ?? new Map<string, Noted>();
  noted.set(idOf(target), known);
  // Identify a loopback block by its port only, because `localhost` has two addresses.
  const subject = block.kind === "address" && isLoopback(block.host) ? String(block.port) : subjectOf(block);
  const earlier = known.get(subject);
  if (earlier !== undefined && (isAbsent(block) || !isAbsent(earlier.block))) return;
  let explained: Promise<Blocked> | undefined;
  const explain = () => (explained ??= explanationOf(block, target));
  known.set(subject, { block, explain });
  if (!isAbsent(block) && realBlocksOf(target).length <= SHOWN_MAX)
    void explain().then(({ text }) => warn([text.split("\n")[0], WAYS_ON, ...mailAdviceFor(block)].join(" ")));
}

/** Adds the sandbox's blocks to a failure of the service. They replace the fix that was guessed from the log. */
export async function withBlocks(error: unknown, target: Target): Promise<unknown> {
  if (!(error instanceof Failure) || error.service === undefined) return error;
  const real = realBlocksOf(target);
  const shown = real.length > 0 ? real : [...(noted.get(idOf(target))?.values() ?? [])];
  const blocks = await Promise.all(shown.slice(0, SHOWN_MAX).map(({ explain }) => explain()));
  const added = blocks.map(({ text }) => text).filter((text) => !error.message.includes(text));
  if (added.length === 0) return error;
  const fix = real.length > 0 ? undefined : error.fix;
  const dropped = fix ? "" : fixLine(error.fix?.text);
  const wording = (guess: string) => [error.wording(guess).replace(dropped, ""), ...added].join("\n");
  return new Failure(error.code, wording, { cause: error, service: error.service, fix, blocks });
}

/**
 * Report notes about blocked accesses. A service may hide the error, and a passing run has then not tested those calls
 * or writes.
 */
export function sandboxNotes(target: Target): readonly string[] {
  const subjects = realBlocksOf(target).map(({ block }) => subjectOf(block));
  if (subjects.length === 0) return [];
  const shown = LIST.format(subjects.slice(0, SHOWN_MAX));
  return [`the sandbox blocked ${shown}, so the run did not test what the service does there (start.sandbox.allow)`];
}

function realBlocksOf(target: Target): readonly Noted[] {
  return [...(noted.get(idOf(target))?.values() ?? [])].filter(({ block }) => !isAbsent(block));
}

/** Blocks are kept per start settings, because a target with other settings may not be blocked again. */
function idOf({ directory, file: { start } }: Target): string {
  return JSON.stringify([directory, start?.command, start?.env, start?.sandbox]);
}

function isAbsent(block: Block): boolean {
  return "isAbsent" in block && block.isAbsent;
}

function subjectOf(block: Block): string {
  if (block.kind === "unreadable") return block.program;
  return block.kind === "address" ? addressText(block) : block.path;
}

async function explanationOf(block: Block, { directory: base, file }: Target): Promise<Blocked> {
  if (block.kind === "unreadable") {
    const text = `the sandbox blocked all connections and writes of ${block.program}, because the system hides its calls. Run it as the same user, or set start.sandbox: false`;
    return { kind: block.kind, subject: block.program, places: [], text };
  }
  const directory = withoutLinks(resolve(base, file.start?.directory ?? "."));
  const holder = await holderOf(block, directory);
  const text = blockText(block, holder, directory);
  return { kind: block.kind, subject: subjectOf(block), places: holder.places, text };
}

function blockText(block: Exclude<Block, { kind: "unreadable" }>, { places, host }: Holder, directory: string): string {
  if (block.kind === "original") return originalText(block.path, places, directory);
  const entry =
    block.kind === "address"
      ? addressText({ host: host ?? block.host, port: block.port })
      : nearPath(block.path, directory);
  const found =
    block.kind === "file"
      ? `the sandbox blocked a change of ${entry}, a database file from before this run`
      : isAbsent(block)
        ? `the service or its test tried to connect to ${entry}, which is no server of this run`
        : `the sandbox blocked a connection to ${entry}, which is no server of this run`;
  const thing = block.kind === "file" ? "path" : "address";
  const usual = block.kind === "address" ? NAME_BY_PORT[block.port] : undefined;
  const example = block.kind === "file" ? '"${scratch}/test.db"' : (usual ?? ANY_NAME);
  return [
    `${found}. ${places.length === 0 ? `No file of the project seems to hold that ${thing}` : `That ${thing} is in ${LIST.format(places)}`}.`,
    `  Either change the project to take the ${thing} from a variable, and set that in start.env to a name such as ${example}.`,
    `  Or, if a test may change the data there, allow it in start: sandbox: { allow: [${JSON.stringify(entry)}] }`,
    ...(block.kind === "address" && block.port === HTTPS_PORT
      ? ["  If it downloads packages, do that in start.install."]
      : []),
    ...mailAdviceFor(block).map((line) => `  ${line}`),
  ].join("\n");
}

function mailAdviceFor(block: Block): readonly string[] {
  return block.kind === "address" && MAIL_PORTS.includes(block.port) ? [MAIL_ADVICE] : [];
}

function originalText(path: string, places: readonly string[], directory: string): string {
  const [ofPackage] = /^.*\/(node_modules\/(@[^/]+\/)?|site-packages\/)[^/]+/.exec(path) ?? [];
  const entry = JSON.stringify(nearPath(ofPackage ?? path, directory));
  const repair = ofPackage
    ? `move that step to start.install, or copy the package too, in start: sandbox: { copy: [${entry}] }`
    : "use a relative path, or one in ${scratch}. If a link or `..` leads there, name its folder in start.sandbox.copy.";
  return [
    `the sandbox blocked a change of ${path}, which is outside the run's copy of the project.${places.length === 0 ? "" : ` That path is in ${LIST.format(places)}.`}`,
    `  Either ${repair}`,
    `  Or, if a test may change the data there, allow it in start: sandbox: { allow: [${entry}] }`,
  ].join("\n");
}

function nearPath(path: string, directory: string): string {
  return path.startsWith(`${directory}/`) ? `./${relative(directory, path)}` : path;
}
