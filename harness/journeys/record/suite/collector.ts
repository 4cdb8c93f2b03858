/** Answers the hooks of a suite. It logs each request, and keeps the test's rows for a request that writes something new. */

import { messageOf } from "../../../core/fail.ts";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { bodyTextOf, exactRequest } from "../../../http/actions/request/exact-request.ts";
import { keepSecretsOf } from "../../../service/recorded-secrets.ts";
import { type RowReading, readRowsBefore } from "./database/row-reading.ts";
import type { SuiteDatabase } from "./database/suite-database.ts";
import type { WriteWindow } from "./database/write-window.ts";
import type { Harvest, LoggedRequest, SuiteRequest } from "./harvest.ts";
import { type AfterMessage, type BeforeMessage, type HookMessage, responseIn } from "./hooks/hook-message.ts";
import { RequestLog } from "./request-log.ts";
import { responseInWords } from "./response-words.ts";
import type { RouteNamer } from "./suite-routes.ts";
import { bestOf, chosenWays, mocksOf, READS, REQUESTS_OF_A_WAY, useOf, usualTablesIn } from "./ways.ts";

/**
 * Reading the rows slows the suite, so each path has three limits: on all readings, on those for a GET that has not
 * written yet, and on those that show no new kind of write. They are counts, so each run keeps the same requests.
 */
const READINGS = { most: 60, ofReads: 5, useless: 10 };
/** These statuses may mean that the application has no such route. */
const NO_ROUTE = [404, 405];

interface PathCounts {
  all: number;
  useless: number;
  hasWritten: boolean;
  /** The body names the operation, as in GraphQL. The hook sees the body too late to apply a limit to one operation. */
  hasOperations: boolean;
}

interface OpenRequest {
  readonly atMs: number;
  readonly counts: PathCounts;
  readonly window: WriteWindow;
  /** A string is the error that came in place of the rows. */
  readonly reading: RowReading | string | undefined;
}

export class Collector {
  /** The number of requests so far, also those that only read. */
  count = 0;
  /** When a hook last sent a message, by `performance.now()`. */
  activeAt = 0;
  readonly #database: SuiteDatabase;
  readonly #nameOf: RouteNamer;
  readonly #queue = new SerialQueue();
  readonly #open = new Map<string, OpenRequest>();
  /** By method and path, without ids. */
  readonly #counts = new Map<string, PathCounts>();
  readonly #ways = new Map<string, readonly SuiteRequest[]>();
  readonly #gaps = new Map<string, string>();
  readonly #log = new RequestLog();

  constructor(database: SuiteDatabase, nameOf: RouteNamer) {
    this.#database = database;
    this.#nameOf = nameOf;
  }

  get harvest(): Pick<Harvest, "ways" | "log" | "gaps" | "notes"> {
    const all = [...this.#ways.values()].flat();
    // If no request has changed a row, these are not the rows that the tests use.
    const kept = all.some(({ changed }) => changed.length > 0) ? all : [];
    // If every page writes a session or a log, a write does not make a GET worth a test.
    const isQuiet = usualTablesIn(kept).length === 0;
    const gaps = [...this.#gaps]
      .filter(([route]) => kept.every((one) => one.route !== route) && (isQuiet || !isRead(route)))
      .sort()
      .map(([route, reason]) => ({ route, reason }));
    return { ...chosenWays(kept), log: this.#log.requests, gaps };
  }

  readonly take = (message: HookMessage): Promise<void> =>
    this.#queue.run(async () => {
      const id = `${message.process} ${message.id}`;
      const open = this.#open.get(id);
      this.#open.delete(id);
      if (message.step === "before") this.#open.set(id, await this.#begin(message));
      else if (open !== undefined) await this.#end(message, open).finally(() => open.window.close());
      this.activeAt = performance.now();
    });

  async #begin(message: BeforeMessage): Promise<OpenRequest> {
    const { process, method, path } = message;
    this.count += 1;
    const use = useOf(this.#nameOf(exactRequest(method, path, [], new Uint8Array())));
    const counts = this.#counts.get(use) ?? { all: 0, useless: 0, hasWritten: false, hasOperations: false };
    this.#counts.set(use, counts);
    const mayWrite = !READS.test(method) || counts.hasWritten || counts.all < READINGS.ofReads;
    const isWithinLimits = counts.hasOperations || (counts.all < READINGS.most && counts.useless < READINGS.useless);
    const window = this.#database.windows.open(process);
    counts.all += 1;
    const reading =
      mayWrite && isWithinLimits ? await readRowsBefore(this.#database, window).catch(messageOf) : undefined;
    return { atMs: Date.now(), counts, window, reading };
  }

  async #end(message: AfterMessage, { atMs, counts, window, reading }: OpenRequest): Promise<void> {
    const { method, path, headers, body, status } = message.sent;
    const request = exactRequest(method, path, headers, Buffer.from(body, "base64"));
    const named = { ...message.sent, ...this.#nameOf(request, message.params), atMs, response: responseIn(message) };
    const { route, response } = named;
    const { handler } = this.#nameOf(exactRequest(method, path, [], new Uint8Array()));
    counts.hasOperations ||= route.split(" ").length > 2 || named.handler !== handler;
    keepSecretsOf({ headers: request.headers, url: path, body: bodyTextOf(request) });
    if (status >= 400) {
      if (!READS.test(method) && !NO_ROUTE.includes(status) && !this.#gaps.has(route))
        this.#gaps.set(route, `no test gets a success from it. The first one got ${responseInWords(response)}`);
      return;
    }
    this.#log.add(message.process, named);
    counts.hasWritten ||= window.hasWritten;
    if (READS.test(method) && !window.hasWritten) return;
    if (!READS.test(method) || !window.hasOverlap)
      this.#gaps.set(
        route,
        unread(typeof reading === "string" ? reading : "its path had reached the limit of readings"),
      );
    if (typeof reading !== "object") return;
    try {
      if (!(await this.#keep(named, reading, window))) counts.useless += Number(window.hasWritten);
    } catch (cause) {
      this.#gaps.set(route, unread(messageOf(cause)));
    }
  }

  /** Returns false if the requests that are already kept change the same tables, with no more mocks. */
  async #keep(sent: LoggedRequest, reading: RowReading, window: WriteWindow): Promise<boolean> {
    const { changed, rowsBefore } = await reading.compare();
    if (changed.length === 0 && READS.test(sent.method)) return !this.#gaps.delete(sent.route);
    const name = `${useOf(sent)} ${changed}`;
    const way = this.#ways.get(name) ?? [];
    const worst = way[REQUESTS_OF_A_WAY - 1];
    if (worst !== undefined && mocksOf(worst) <= mocksOf(sent)) return false;
    this.#ways.set(
      name,
      bestOf([...way, { ...sent, changed, hasOverlap: window.hasOverlap, rows: await rowsBefore() }]),
    );
    return true;
  }
}

function isRead(route: string): boolean {
  return READS.test(route.replace(/ .*/s, ""));
}

function unread(cause: string): string {
  return `the rows of its test could not be read (${cause})`;
}
