/** Answers the hooks. It reads the rows around a request, and keeps those requests that write something new. */
import { messageOf } from "../../../core/fail.ts";
import { SerialQueue } from "../../../environment/serial-queue.ts";
import { keepSecretsOf } from "../../../runner/sending/recorded-secrets.ts";
import { bodyTextOf, exactRequest } from "../exact-request.ts";
import { routeOf } from "../route-names.ts";
import type { RowSource, SuiteDatabase } from "./database/suite-database.ts";
import { changedTables, completed, type RowTexts, readRowTexts } from "./database/test-rows.ts";
import type { Harvest, SuiteRequest } from "./harvest.ts";
import type { AfterMessage, BeforeMessage, HookMessage, SentRequest } from "./hooks/hook-message.ts";
import { bestOf, chosenWays, mocksOf, READS, REQUESTS_OF_A_WAY, usualTablesIn } from "./ways.ts";

/**
 * Each look at the rows slows the suite, so a path gets only so many: in all, for a GET that has not written yet, and
 * with a write that is no better than an earlier one. They are counts and not times, so that each run keeps the same requests.
 */
const LOOKS = { most: 60, ofReads: 5, useless: 10 };
/** Of the routes that the tests reach, only these statuses show that the application has none. */
const NO_ROUTE = [404, 405];

interface Look {
  readonly atMs: number;
  readonly database: string;
  readonly texts: RowTexts;
}

interface Begun {
  readonly line: string;
  readonly writes: number;
  readonly look?: Look;
  readonly error?: string;
}

export class Collector {
  /** Of the suite, with those that only read. */
  count = 0;
  /** By `performance.now()`. */
  activeAt = 0;
  readonly #database: SuiteDatabase;
  readonly #queue = new SerialQueue();
  readonly #begun = new Map<string, Begun>();
  /** By the line of a request, without its ids. */
  readonly #looks = new Map<string, { all: number; useless: number; hasWritten: boolean }>();
  readonly #ways = new Map<string, readonly SuiteRequest[]>();
  readonly #gaps = new Map<string, string>();

  constructor(database: SuiteDatabase) {
    this.#database = database;
  }

  get harvest(): Pick<Harvest, "ways" | "gaps" | "notes"> {
    const kept = this.#kept;
    // Where every page writes, the write of a GET says nothing.
    const isQuiet = usualTablesIn(kept).length === 0;
    const gaps = [...this.#gaps].filter(
      ([route]) => kept.every((one) => one.route !== route) && (isQuiet || !isRead(route)),
    );
    return { ...chosenWays(kept), gaps: Object.fromEntries(gaps.sort()) };
  }

  get #kept(): readonly SuiteRequest[] {
    return [...this.#ways.values()].flat();
  }

  readonly take = (message: HookMessage): Promise<void> =>
    this.#queue.run(async () => {
      const id = `${message.process} ${message.id}`;
      const begun = this.#begun.get(id);
      this.#begun.delete(id);
      if (message.step === "before") this.#begun.set(id, await this.#begin(message));
      else if (begun !== undefined) await this.#end(message, begun);
      this.activeAt = performance.now();
    });

  async #begin({ process, method, path }: BeforeMessage): Promise<Begun> {
    this.count += 1;
    const line = routeOf(exactRequest(method, path, [], new Uint8Array()), () => false);
    const looks = this.#looks.get(line) ?? { all: 0, useless: 0, hasWritten: false };
    this.#looks.set(line, looks);
    const begun = { line, writes: this.#database.writes };
    const mayWrite = !READS.test(method) || looks.hasWritten || looks.all < LOOKS.ofReads;
    if (!mayWrite || looks.all >= LOOKS.most || looks.useless >= LOOKS.useless) return begun;
    looks.all += 1;
    try {
      const look = await this.#database.read(process, async (source) => ({
        atMs: Date.now(),
        database: source.database,
        texts: await readRowTexts(source),
      }));
      return { ...begun, look };
    } catch (error) {
      return { ...begun, error: messageOf(error) };
    }
  }

  async #end(message: AfterMessage, { line, writes, look, error }: Begun): Promise<void> {
    const { method, path, headers, body, status } = message.sent;
    const request = exactRequest(method, path, headers, Buffer.from(body, "base64"));
    const route = routeOf(request, () => false, message.params);
    const looks = this.#looks.get(line) ?? { useless: 0, hasWritten: false };
    const hasWritten = this.#database.writes > writes;
    const isWriter = hasWritten || !READS.test(method);
    if (isWriter || look) keepSecretsOf({ headers: request.headers, url: path, body: bodyTextOf(request) });
    if (status >= 400) {
      if (!READS.test(method) && !NO_ROUTE.includes(status) && !this.#gaps.has(route))
        this.#gaps.set(route, "no test gets a success from it");
      return;
    }
    looks.hasWritten ||= hasWritten;
    if (isWriter)
      this.#gaps.set(
        route,
        error ? unread(error) : "only late tests of it write, and the hook had stopped reading its rows",
      );
    if (look === undefined || !isWriter) return;
    try {
      const isKept = await this.#database.read(message.process, (source) =>
        this.#keep(message.sent, route, look, source),
      );
      if (!isKept) looks.useless += Number(hasWritten);
    } catch (cause) {
      this.#gaps.set(route, unread(messageOf(cause)));
    }
  }

  /** False: it is no better than those that are kept. */
  async #keep(sent: SentRequest, route: string, look: Look, source: RowSource): Promise<boolean> {
    if (source.database !== look.database) throw new Error("the test uses several databases");
    const changed = changedTables(look.texts, await readRowTexts(source));
    if (changed.length === 0 && READS.test(sent.method)) return !this.#gaps.delete(route);
    const name = `${route} ${changed}`;
    const way = this.#ways.get(name) ?? [];
    const worst = way[REQUESTS_OF_A_WAY - 1];
    if (worst !== undefined && mocksOf(worst) <= mocksOf(sent)) return false;
    const request = { ...sent, route, changed, atMs: look.atMs, rows: await completed(look.texts, source) };
    this.#ways.set(name, bestOf([...way, request]));
    return true;
  }
}

function isRead(route: string): boolean {
  return READS.test(route.replace(/ .*/s, ""));
}

function unread(cause: string): string {
  return `the rows of its test could not be read (${cause})`;
}
