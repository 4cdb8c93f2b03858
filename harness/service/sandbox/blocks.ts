/**
 * Collects the accesses that the sandbox has blocked. They are kept per target, because all environments of a run hit
 * the same blocks.
 */

import { basename } from "node:path";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import type { Target } from "../../model/target/target.ts";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import { fixLine } from "../start/likely-fix.ts";
import { type Explained, explained, mailAdviceFor, moveBy } from "./block-texts.ts";
import { serviceDirectory } from "./copy-extent.ts";
import { isWithin, pathFrom } from "./paths.ts";
import { type Block, isAbsent, isLoopback, subjectOf } from "./policy.ts";

/** What ran when the sandbox first blocked an access. `request` is the service, after it had become ready. */
export type Moment = "build" | "request" | "other";

interface Noted {
  readonly block: Block;
  readonly moment: Moment;
  /** Explains the block. The first call searches the project's files. */
  readonly explain: () => Promise<Explained>;
}

/** Limit for the blocks shown, so that they do not hide the rest of the output. */
const SHOWN_MAX = 5;
/** The short advice in a warning. An error message has the details. */
const WAYS_ON = "Let the service take it from a variable in start.env, or add it to start.sandbox.allow.";
const SERVER_SOCKET = /PGSQL|mysql|mariadb|redis|valkey|mongo|memcache|docker/;
const LIST = new Intl.ListFormat("en");

/** The blocked accesses, keyed by target and then by the blocked address or path. */
const noted = new Map<string, Map<string, Noted>>();

/** Records a blocked access and warns immediately, because the service may keep retrying until its start times out. */
export function noteBlock(target: Target, block: Block, moment: Moment = "other"): void {
  const known = noted.get(idOf(target)) ?? new Map<string, Noted>();
  noted.set(idOf(target), known);
  // Identify a loopback block by its port only, because `localhost` has two addresses.
  const subject = block.kind === "address" && isLoopback(block.host) ? String(block.port) : subjectOf(block);
  const key = moment === "build" ? `build ${subject}` : subject;
  const earlier = known.get(key);
  if (earlier !== undefined && (isAbsent(block) || !isAbsent(earlier.block))) return;
  let explanation: Promise<Explained> | undefined;
  const explain = () => (explanation ??= explained(block, serviceDirectory(target), moment === "build"));
  known.set(key, { block, moment, explain });
  if (isAbsent(block) || realBlocksOf(target).length > SHOWN_MAX) return;
  void explain().then(({ text, variable }) => {
    const advice =
      moment === "build" ? "It came from start.install." : variable ? `You can ${moveBy(variable)}` : WAYS_ON;
    warn([text.split("\n")[0], advice, ...mailAdviceFor(block)].join(" "));
  });
}

/** Adds the sandbox's blocks to a failure of the service. They replace the fix that was guessed from the log. */
export async function withBlocks(error: unknown, target: Target): Promise<unknown> {
  if (!(error instanceof Failure) || (error.service === undefined && error.step !== "install")) return error;
  const isOfBuild = error.step === "install";
  const all = blocksOf(target).filter(
    ({ moment, block }) => (moment === "build") === isOfBuild && mayCause(block, error),
  );
  const real = all.filter(({ block }) => !isAbsent(block));
  const blocks = await Promise.all((real.length > 0 ? real : all).slice(0, SHOWN_MAX).map(({ explain }) => explain()));
  const added = blocks.map(({ text }) => text).filter((text) => !error.message.includes(text));
  if (added.length === 0) return error;
  const fix = real.length > 0 ? undefined : error.fix;
  const dropped = fix ? "" : fixLine(error.fix?.text);
  const wording = (guess: string) => [error.wording(guess).replace(dropped, ""), ...added].join("\n");
  return new Failure(error.code, wording, { cause: error, service: error.service, fix, blocks });
}

/** Tools such as `tsx` look for a socket, and work without it. So a missing one needs a sign that it matters. */
function mayCause(block: Block, { message, log = "" }: Failure): boolean {
  if (block.kind !== "socket" || !block.isAbsent) return true;
  return SERVER_SOCKET.test(block.path) || `${message}\n${log}`.includes(basename(block.path));
}

/**
 * Report notes about blocked accesses. A service may hide the error, and a passing run has then not tested those calls
 * or writes.
 */
export function sandboxNotes(target: Target): readonly string[] {
  const subjects = new Set(realBlocksOf(target).map(({ block }) => subjectOf(block)));
  if (subjects.size === 0) return [];
  const shown = LIST.format([...subjects].slice(0, SHOWN_MAX));
  return [`the sandbox blocked ${shown}, so the run did not test what the service does there (start.sandbox.allow)`];
}

/**
 * Why a run cannot pass: the service tried a call or a write for a request, and nothing counted it. It may have been a
 * charge.
 */
export async function unseenEffects(target: Target): Promise<readonly string[]> {
  const late = realBlocksOf(target).filter(({ moment }) => moment === "request");
  const all = await Promise.all(late.map(async ({ block, explain }) => ({ block, entry: (await explain()).entry })));
  const entries = [...new Set(all.flatMap((one) => (isIgnored(one.block, one.entry, target) ? [] : one.entry)))];
  if (entries.length === 0) return [];
  const shown = entries.slice(0, SHOWN_MAX);
  return [
    `the service tried to use ${LIST.format(shown)} after its start, and the sandbox blocked that, so its effects there were not counted. Give it a mock, a database, or a folder of the run in start.env. If nothing there matters, write start: sandbox: { ignore: ${JSON.stringify(shown)} }`,
  ];
}

function isIgnored(block: Block, entry: string, target: Target): boolean {
  const sandbox = target.file.start?.sandbox;
  const ignored = typeof sandbox === "object" ? (sandbox.ignore ?? []) : [];
  return ignored.some((text) => {
    const one = allowedBy(text);
    if (text === entry) return true;
    if (one?.kind === "path")
      return "path" in block && isWithin(block.path, [pathFrom(serviceDirectory(target), one.path)]);
    if (block.kind !== "address" || one?.port !== block.port) return false;
    const isSameHost = one.host === block.host || `${one.host}:${one.port}` === entry;
    return one.host === "*" || isSameHost || (isLoopback(one.host) && isLoopback(block.host));
  });
}

function blocksOf(target: Target): readonly Noted[] {
  return [...(noted.get(idOf(target))?.values() ?? [])];
}

function realBlocksOf(target: Target): readonly Noted[] {
  return blocksOf(target).filter(({ block }) => !isAbsent(block));
}

/** Blocks are kept per start settings, because a target with other settings may not be blocked again. */
function idOf({ directory, file: { start } }: Target): string {
  return JSON.stringify([directory, start?.command, start?.env, start?.sandbox]);
}
