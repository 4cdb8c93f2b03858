/**
 * Finds where a project mentions an address or a path. It returns only locations, because the text may contain secrets.
 */

import { lookup } from "node:dns/promises";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { firstOfEach } from "../../core/grouped.ts";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import { mainFileOf } from "./database-file.ts";
import { type Block, type Endpoint, isLoopback } from "./policy.ts";

export interface Holder {
  /** Where the address or path appears, such as `knexfile.js:2` or `the variable PGHOST of this shell`. */
  readonly places: readonly string[];
  /** The host name that the project uses for the blocked IP address. */
  readonly host?: string;
  /** The variable from which the project takes the blocked path, and the start of its URL, such as `sqlite:///`. */
  readonly variable?: { readonly name: string; readonly scheme: string };
}

interface Line {
  readonly place: string;
  readonly text: string;
}

/** The folders to skip: installed packages, caches, and Idemproof's reports. */
const OTHER_FOLDERS =
  /^(node_modules|vendor|venv|site-packages|__pycache__|reports|\.(git|idemproof|venv|tox|cache|next|gradle))$/;
const LOCK_FILE = /lock(\.json|\.yaml)?$|\.sum$/;
/**
 * Files that are skipped. No service reads addresses from them, and they often contain an earlier Idemproof message.
 */
const UNREAD_FILE = /\.(md|rst|txt|log|out|html|ndjson|example|sample|gitignore)$|^report\.json$/;
const COMMENT = /^\s*(#|\/\/|\/?\*)/;
/** A line that reads a variable in code, or that sets one in an env file or the shell. */
const VARIABLE =
  /\b(?:[Ee]nv|ENV|[Gg]etenv|environ(?:\.get)?)(?:\.|[([]\s*["'])(?!HOME\b)([A-Z]\w+)|^(?:export +)?([A-Z][A-Z\d_]+)=|^the variable (?!HOME |PWD |OLDPWD |_ )(\w+) of this shell/gm;
/** A smaller number, such as 25, occurs in many lines that are not about a port. */
const DISTINCT_PORT_MIN = 1024;
/** Limits for a search in a large repository. It begins with the files nearest to the top. */
const LIMITS = { files: 5_000, bytes: 16 * 1024 * 1024, fileBytes: 256 * 1024, places: 4, hosts: 20, lookupMs: 2_000 };

export async function filesIn(directory: string) {
  const paths: string[] = [];
  const folders = [directory];
  for (const folder of folders) {
    if (paths.length > LIMITS.files) break;
    // Skip an unreadable folder, because the service cannot read it either.
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      if (entry.isFile()) paths.push(join(folder, entry.name));
      else if (entry.isDirectory() && !OTHER_FOLDERS.test(entry.name)) folders.push(join(folder, entry.name));
    }
  }
  const found = paths.slice(0, LIMITS.files).map((path) =>
    stat(path).then(
      ({ size, birthtimeMs }) => [{ path, size, birthtimeMs }],
      () => [],
    ),
  );
  return (await Promise.all(found)).flat();
}

export async function holderOf(block: Exclude<Block, { kind: "unreadable" }>, directory: string): Promise<Holder> {
  const lines = await linesIn(directory);
  const having = (part: string) => lines.filter(({ text }) => text.includes(part));
  if (block.kind !== "address") {
    // Also search for the socket's folder, which is what PostgreSQL clients are given.
    const parts = [
      block.path,
      basename(mainFileOf(block.path)),
      ...(block.kind === "socket" ? [dirname(block.path)] : []),
    ];
    const found = parts.map(having).find((some) => some.length > 0) ?? [];
    const dotFolder = /\/(\.[^/]+)\/[^/]+$/.exec(block.path)?.[1];
    const [variable] = [...found, ...(dotFolder ? having(dotFolder) : [])].flatMap(variableIn);
    return { places: placesOf(found), ...(variable && { variable }) };
  }
  const named = lines.flatMap((line) => hostsIn(line.text, block.port).map((host) => ({ ...line, host })));
  const host = await firstNameOf(block, [...new Set(named.map((one) => one.host))]);
  // Also search for the port alone, because a config file often has the host and the port on separate lines.
  const port = new RegExp(`(?<![\\w.])${block.port}(?![\\w.])`);
  const hasPort = ({ text }: Line): boolean =>
    port.test(text) && (block.port >= DISTINCT_PORT_MIN || /port/i.test(text));
  const others = isLoopback(block.host) ? lines.filter(hasPort) : having(block.host);
  return { places: placesOf([...named.filter((one) => one.host === host), ...others]), ...(host && { host }) };
}

async function linesIn(directory: string): Promise<readonly Line[]> {
  const texts: (readonly Line[])[] = [];
  let bytes = 0;
  for (const { path, size } of await filesIn(directory)) {
    if (size > LIMITS.fileBytes || bytes > LIMITS.bytes || LOCK_FILE.test(path) || UNREAD_FILE.test(basename(path)))
      continue;
    bytes += size;
    const whole = await readFile(path, "latin1").catch(() => "");
    const name = relative(directory, path);
    if (!whole.includes("\0")) texts.push(whole.split("\n").map((text, at) => ({ place: `${name}:${at + 1}`, text })));
  }
  const inherited = Object.entries(process.env).map(([name, text = ""]) => ({
    place: `the variable ${name} of this shell`,
    text,
  }));
  return [...texts.flat().filter(({ text }) => !COMMENT.test(text)), ...inherited];
}

function variableIn({ place, text }: Line): readonly NonNullable<Holder["variable"]>[] {
  const name = [...`${place}\n${text}`.matchAll(VARIABLE)].map((found) => found.slice(1).join("")).at(0);
  return name === undefined ? [] : [{ name, scheme: /\b(sqlite[\w+]*:\/\/\/|file:)/.exec(text)?.[0] ?? "" }];
}

/** The hosts of the URLs and addresses in a line that lead to this port. */
function hostsIn(text: string, port: number): readonly string[] {
  if (!text.includes(":")) return [];
  const found = text.matchAll(
    /\b([a-z]{2,12})(?:\+\w{1,20})?:\/\/(?:[^\s/"']{0,200}@)?([\w.-]+(?::\d+)?)|\b([\w.-]{1,200}:\d+)/g,
  );
  return [...found].flatMap(([, scheme, authority, plain]) => {
    const address = allowedBy(plain ?? `${scheme}://${authority}`);
    return address?.kind === "address" && address.port === port ? address.host : [];
  });
}

/**
 * Finds the project's host name for a blocked address. The sandbox sees only IP addresses, so each name is resolved.
 */
async function firstNameOf({ host }: Endpoint, names: readonly string[]): Promise<string | undefined> {
  if (names.includes(host)) return host;
  if (isLoopback(host)) return names.find(isLoopback);
  const late = sleep(LIMITS.lookupMs, [], { ref: false });
  const matches = names.slice(0, LIMITS.hosts).map(async (name) => {
    const addresses = await Promise.race([lookup(name, { all: true }).catch(() => []), late]);
    return addresses.some(({ address }) => address === host) ? [name] : [];
  });
  return (await Promise.all(matches)).flat()[0];
}

/** The first matching line of each file. */
function placesOf(lines: readonly Line[]): readonly string[] {
  const firsts = firstOfEach(lines, ({ place }) => place.replace(/:\d+$/, ""));
  return firsts.slice(0, LIMITS.places).map(({ place }) => place);
}
