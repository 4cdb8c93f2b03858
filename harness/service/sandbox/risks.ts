/**
 * Without a sandbox, refuses to start a project that mentions real stores. Even a migration or the service's startup
 * could write to them.
 */

import { relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { Target } from "../../model/target/target.ts";
import { type Allowed, allowedBy } from "../../model/target/target-sandbox.ts";
import { extentOf } from "./copy-extent.ts";
import { planOf } from "./copy-plan.ts";
import { type LiveStore, liveStores } from "./live-stores.ts";
import { isWithin, pathFrom } from "./paths.ts";
import { isLoopback } from "./policy.ts";

/** Limit for the risks shown, so that they do not hide the advice. */
const SHOWN_MAX = 5;
const DEPENDENCIES = /\/(node_modules|\.?venv|vendor)$/;
const TITLES = { file: "the database file ", socket: "the socket ", original: "" };

/** Throws a `usage` failure if the project names something that the sandbox would have protected. */
export async function checkRisks(target: Target, allow: readonly string[], why: string): Promise<void> {
  const { directory } = extentOf(target);
  const allowed = allow.flatMap((entry) => allowedBy(entry) ?? []);
  const exposed = (await risksOf(target)).filter((store) => !isAmong(store, allowed, directory));
  if (exposed.length === 0) return;
  const lines = [
    `nothing was started: ${risksInWords(why, exposed)}`,
    "Stop that server or move that file away during the run, or remove the address from the project.",
    "If a test may change the data there, add it to start.sandbox.allow.",
    "If you have checked that the commands of start do not use it, add --skip-address-check",
  ];
  throw new Failure("usage", lines.join("\n  "));
}

/**
 * Finds the existing servers and files that the service could change without a sandbox. Files in `skipped` are not
 * searched.
 */
export async function risksOf(target: Target, skipped: readonly string[] = []): Promise<readonly LiveStore[]> {
  const extent = extentOf(target);
  const { directory, root, copied, linked } = extent;
  const { sandbox: _, install: __, directory: ___, ...start } = target.file.start ?? {};
  const exits = planOf(extent).exits.filter(({ link }) => !DEPENDENCIES.test(link));
  return [
    ...(await liveStores(directory, skipped, { root, others: copied, start })),
    ...exits.map(({ link, to }) => ({
      kind: "original" as const,
      path: to,
      place: `the link ${relative(directory, link)}`,
    })),
    ...linked.map((path) => ({ kind: "original" as const, path, place: "start.sandbox.link" })),
  ];
}

export function isAmong(store: LiveStore, all: readonly Allowed[], directory: string): boolean {
  return all.some((one) => {
    if (one.kind === "path")
      return "path" in store && isWithin(store.path, [resolve(directory, one.path), pathFrom(directory, one.path)]);
    if (store.kind === "remote") return one.host === store.host;
    return store.kind === "port" && store.port === one.port && (isLoopback(one.host) || one.host === "*");
  });
}

export function risksInWords(why: string, exposed: readonly LiveStore[]): string {
  const lines = exposed.slice(0, SHOWN_MAX).map((store) => `${inWords(store)} (${store.place})`);
  const more = exposed.length > SHOWN_MAX ? `, and ${exposed.length - SHOWN_MAX} more` : "";
  return `${why}, so the project could write to ${lines.join(", ")}${more}`;
}

/** Never shows a remote host's name, because it may be a secret. */
function inWords(store: LiveStore): string {
  if (store.kind === "remote") return "a server on another machine";
  if (store.kind === "port") return `the server at localhost:${store.port}`;
  const near = relative(".", store.path);
  return `${TITLES[store.kind]}${near.startsWith("..") ? store.path : `./${near}`}`;
}
