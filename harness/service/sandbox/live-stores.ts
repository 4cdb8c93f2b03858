/**
 * Finds existing servers and files that a project mentions, and that its service could write to without a sandbox. This
 * is a text search, so a mention counts even if a variable of the run overrides it.
 */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, relative, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { entriesOf, projectText } from "../machine/files.ts";
import { accepts } from "../network/port.ts";
import { isDatabaseFile } from "./database-file.ts";
import { foldersAround, isWithin, withoutLinks } from "./paths.ts";
import { isLoopback } from "./policy.ts";
import { filesIn } from "./project-search.ts";
import { cacheFolders, toolFolders } from "./tool-folders.ts";

/**
 * An existing server or file that the service could write to. `place` is where the project mentions it, such as
 * `knexfile.js:2`.
 */
export type LiveStore = { readonly place: string } & (
  | { readonly kind: "port"; readonly port: number }
  /**
   * `file` is a database file. `original` is another file or folder of the user that is reachable from the project's
   * copy.
   */
  | { readonly kind: "socket" | "file" | "original"; readonly path: string }
  /** A server on another machine. It is never contacted, so it is assumed to be running. */
  | { readonly kind: "remote"; readonly host: string }
);

/** What is known about a project that runs in a copy. */
interface Copied {
  readonly root: string;
  /** The files and folders that are copied. */
  readonly others: readonly string[];
  /** The commands and variables of the target file. */
  readonly start: object;
}

interface Line {
  readonly path: string;
  readonly place: string;
  readonly text: string;
}

/** Files that no service reads, such as documentation and lock files. */
const UNREAD =
  /\.(md|rst|txt|log|map|sum|example|sample|template)$|lock(\.json|\.yaml)?$|(^|\/)\.(idemproof|github|idea|vscode|gitignore|coverage|\w+_cache)(\/|$)/;
const COMMENT = /^\s*(#|\/\/|\/?\*)/;
const LINE_CHARACTERS_MAX = 2_000;
const NEAR_A_PORT = /(?<!im|ex|re|sup)port|host|addr|127\.0\.0\.1|::1|:\/\/|tcp|connect| -p ?\d/i;
const STORE_URL =
  /\b(?:postgres|mysql|mariadb|redis|valkey|amqp|mongodb|sqlserver|mssql)[\w+]*:\/\/(?:\S*@)?([\w.-]+)|@tcp\(([\w.-]+)/gi;
const ANY_URL = /:\/\/(?:\S*@)?([\w.-]+)/g;
const QUOTED_HOST = /\bhost(?:name)?["']?\s*[:=]\s*["']([\w.-]+)["']/gi;
const BARE_HOST = /host(?:name)?\s*[:=]\s*["']?([\w.-]+)/gi;
const ENV_FILE = /^\.env([._-][\w.-]+)?$|^[\w.-]+\.env$|^\.flaskenv$/;
/** Paths of code, which a command runs but does not write. */
const CODE = /\/(node_modules|bin)(\/|$)|\.([cm]?[jt]s|py|rb|sh|jar)$/;
const CONFIG_FILE = /\.(ya?ml|toml|ini|cfg|conf|properties)$/;
/** Matches host names that are not real remote machines: container names, and names reserved by RFC 2606. */
const NO_MACHINE = /^[^.]*$|(^|\.)(invalid|example|example\.(com|org|net)|localhost|docker\.internal)$/;
/** The default ports and sockets of drivers, which they use without any configured address. */
const USUAL = [
  [/postgres|psycopg|asyncpg|"pg"|pgx|lib\/pq|psql/i, 5432, ["/var/run/postgresql", "/tmp/.s.PGSQL.5432"]],
  [/mysql|mariadb/i, 3306, ["/var/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock", "/tmp/mysql.sock"]],
  [/redis|valkey|bullmq/i, 6379, []],
  [/amqp|rabbitmq|celery|\bpika\b/i, 5672, []],
  [/mongo/i, 27_017, []],
] as const;

/**
 * Searches a project for existing stores. `skipped` lists target files to ignore, because the user chose their
 * addresses on purpose.
 */
export async function liveStores(
  directory: string,
  skipped: readonly string[],
  copied?: Copied,
): Promise<readonly LiveStore[]> {
  const places = [...new Set([directory, ...(copied?.others ?? [])])];
  const found = (await Promise.all(places.map(filesIn))).flat().map(({ path }) => resolve(path));
  const paths = [...new Set([...found, ...places.slice(1)])]
    .filter((path) => !skipped.includes(path))
    .map((path) => relative(directory, path))
    .filter((path) => !UNREAD.test(path) || /requirements/.test(path));
  const lines = [
    ...[...paths, "../.env", "../../.env"].flatMap((path) => linesOf(path, projectText(resolve(directory, path)))),
    ...Object.entries(copied?.start ?? {}).map(([key, value]) => ({
      path: "start",
      place: `start.${key}`,
      text: JSON.stringify(value ?? ""),
    })),
  ];
  const drivers = USUAL.flatMap(([pattern, port, sockets]) => {
    const { place } = lines.find(({ text }) => pattern.test(text)) ?? {};
    return place === undefined ? [] : { place: `the default of the driver in ${place}`, port, sockets };
  });
  const ports = [...lines.flatMap(portsIn), ...drivers.map(({ place, port }) => ({ place, port }))];
  const listening = await listeningAmong(ports.map(({ port }) => port));
  const all: readonly LiveStore[] = [
    ...ports.filter(({ port }) => listening.has(port)).map((one) => ({ kind: "port" as const, ...one })),
    ...lines.flatMap((line) => pathsIn(line, directory).flatMap((path) => storesAt(path, line.place))),
    ...drivers.flatMap(({ place, sockets }) => sockets.flatMap((path) => storesAt(path, place))),
    ...paths.flatMap((path) => storesAt(resolve(directory, path), "the project's folder")),
    ...lines.flatMap(remoteStoresIn),
    ...(copied === undefined ? [] : originalsIn(lines, copied, directory)),
  ];
  const idOf = ({ place: _, ...store }: LiveStore): string => ("path" in store ? store.path : JSON.stringify(store));
  const ids = all.map(idOf);
  return all.filter((one, index) => ids.indexOf(idOf(one)) === index);
}

function linesOf(path: string, whole: string): readonly Line[] {
  if (whole.includes("\0") || /^# .* `idemproof init`/.test(whole)) return [];
  return whole
    .split("\n")
    .map((text, index) => ({ path, place: `${path}:${index + 1}`, text }))
    .filter(({ text }) => !COMMENT.test(text) && text.length <= LINE_CHARACTERS_MAX);
}

function portsIn({ place, text }: Line) {
  const numbers = NEAR_A_PORT.test(text) ? (text.match(/(?<![\d.])\d{4,5}(?![\w.])/g) ?? []) : [];
  return numbers.map((number) => ({ place, port: Number(number) }));
}

/**
 * On Linux, reads the listeners from `/proc` instead of connecting, so that the servers log no connection from `init`.
 */
async function listeningAmong(ports: readonly number[]): Promise<ReadonlySet<number>> {
  const tables = ["tcp", "tcp6"].map((name) => orElse(() => readFileSync(`/proc/net/${name}`, "latin1"), "")).join("");
  if (tables !== "")
    return new Set([...tables.matchAll(/:(\w{4}) \w+:0000 0A /g)].map(([, port = ""]) => Number.parseInt(port, 16)));
  const open = new Set<number>();
  for (const port of new Set(ports.filter((one) => one <= 65_535)))
    if ((await accepts(port)) || (await accepts(port, "::1"))) open.add(port);
  return open;
}

/** The paths that a line may refer to. File names are resolved against several folders that code commonly uses. */
function pathsIn({ path, text }: Line, directory: string): readonly string[] {
  const words = text.replaceAll(/%2F/gi, "/").match(/[\w.~/-]+/g) ?? [];
  const folders = [directory, dirname(resolve(directory, path)), resolve(directory, ".."), homedir()];
  return words.flatMap((word) => {
    const isName = /.\.(db3?|sqlite3?|duckdb|sock|socket)$/.test(word);
    if (!isName && !/^(\/|\.\.?\/|~\/)./.test(word)) return [];
    // Also try the name as a relative path, because the slashes in `sqlite:///app.db` do not start an absolute one.
    const inFolders =
      isName || !word.startsWith("/") ? folders.map((one) => resolve(one, word.replace(/^~?\/+/, ""))) : [];
    return word.startsWith("/") ? [resolve(word), ...inFolders] : inFolders;
  });
}

/**
 * Finds the user's original files that the project refers to by an absolute path, or by a relative path that leaves the
 * copy.
 */
function originalsIn(lines: readonly Line[], { root, others }: Copied, directory: string): readonly LiveStore[] {
  const own = [...foldersAround(root), homedir()];
  const ofTools = [...toolFolders(process.env), ...cacheFolders(process.env)];
  return lines.flatMap(({ path: file, place, text }) =>
    (text.match(/(?<![\w.~/})-])(?:\.\.|~)?\/[\p{L}\d_.@/-]+/gu) ?? []).flatMap((word) => {
      const given = resolve(directory, dirname(file), word.replace(/^~/, homedir()));
      if (CODE.test(given) || !existsSync(given)) return [];
      const path = withoutLinks(given);
      const isSafe = word.startsWith("..") && (isWithin(path, others) || isWithin(root, [path]));
      const isOfTool = isWithin(path, ofTools) && !isWithin(path, others);
      return isSafe || isOfTool || !isWithin(path, own) ? [] : { kind: "original" as const, path, place };
    }),
  );
}

/** The stores at a path. Folders are searched too, because PostgreSQL clients are given the folder of the socket. */
function storesAt(path: string, place: string): readonly LiveStore[] {
  const facts = orElse(() => statSync(path, { throwIfNoEntry: false }), undefined);
  if (facts?.isSocket()) return [{ kind: "socket", path, place }];
  if (facts?.isFile())
    return !/^\/(proc|sys)\//.test(path) && isDatabaseFile(path) ? [{ kind: "file", path, place }] : [];
  const names = facts?.isDirectory() ? orElse(() => readdirSync(path), []) : [];
  return names.filter((name) => /^\.s\.PGSQL\.\d+$/.test(name)).flatMap((name) => storesAt(resolve(path, name), place));
}

/** The other machines that the env files of this folder name, and those of the stores in this shell's variables. */
export function configuredHosts(directory: string): readonly string[] {
  const names = entriesOf(directory).flatMap(({ name }) => (ENV_FILE.test(name) && !UNREAD.test(name) ? name : []));
  const lines = [
    ...names.flatMap((name) => linesOf(name, projectText(resolve(directory, name)))),
    ...linesOf("shell", Object.values(process.env).join("\n")),
  ];
  return lines.flatMap(remoteStoresIn).flatMap((store) => (store.kind === "remote" ? store.host : []));
}

/**
 * In an env file, every URL counts. In other files, only store URLs and host settings count, because code contains many
 * other links.
 */
function remoteStoresIn({ path, place, text }: Line): readonly LiveStore[] {
  const patterns = ENV_FILE.test(basename(path))
    ? [ANY_URL, BARE_HOST]
    : [CONFIG_FILE.test(path) ? BARE_HOST : QUOTED_HOST];
  return [STORE_URL, ...patterns]
    .flatMap((pattern) => [...text.matchAll(pattern)].map(([, first, second]) => (first ?? second ?? "").toLowerCase()))
    .filter((host) => !isLoopback(host) && !NO_MACHINE.test(host))
    .map((host) => ({ kind: "remote", host, place }));
}
