/**
 * Parses a MySQL or MariaDB response to find its end and summarise its result. It assumes that DEPRECATE_EOF is off.
 */
import type { StepResult } from "../../store-proxy/held-session.ts";
import { lengthAt, type Packet } from "./packets.ts";

export type ResponseKind =
  /** One packet. */
  | "single"
  /** Any number of results. */
  | "results"
  | "prepared"
  /** Rows of a cursor. */
  | "rows";

const OK = 0x00;
const END = 0xfe;
const ERROR = 0xff;
const LOCAL_FILE = 0xfb;

const STATUS = { inTransaction: 0x0001, autocommit: 0x0002, moreResults: 0x0008, cursor: 0x0040 };

export class ResponseReader {
  #stage: "first" | "columns" | "rows" | "definitions";
  #groups = 0;
  #rows = 0;
  #status: number | null = null;
  readonly #kind: ResponseKind;
  readonly #hidesTransaction: boolean;
  readonly #announcesMore: boolean;
  /** What `row_count()` gives after this response. */
  rowCount = -1;
  result: StepResult = { result: "ok", hasFailed: false };
  /** The statement id of a prepared statement. */
  preparedId: number | null = null;

  /**
   * Set `hidesTransaction` if the proxy opened the transaction. `add` then clears the transaction flag in the packets,
   * because drivers act on it. Set `announcesMore` if more statements of a split batch follow. `add` then sets the flag
   * for more results.
   */
  constructor(kind: ResponseKind, hidesTransaction = false, announcesMore = false) {
    this.#announcesMore = announcesMore;
    this.#hidesTransaction = hidesTransaction;
    this.#kind = kind;
    this.#stage = kind === "rows" ? "rows" : "first";
  }

  /** Null if the response has no status flags. */
  get isInTransaction(): boolean | null {
    return this.#status === null ? null : (this.#status & STATUS.inTransaction) !== 0;
  }

  /** Null if the response has no status flags. */
  get isAutocommit(): boolean | null {
    return this.#status === null ? null : (this.#status & STATUS.autocommit) !== 0;
  }

  /** Returns whether this packet ends the response. */
  add({ payload }: Packet): boolean {
    const type = payload[0];
    if (type === ERROR) {
      const message = payload
        .subarray(3)
        .toString()
        .replace(/^#.{5}/, "");
      this.result = { result: `error ${payload.readUInt16LE(1)} ${message}`, hasFailed: true };
      return true;
    }
    if (this.#stage === "first") return this.#first(payload);
    const isEnd = type === END && payload.length < 9;
    if (!isEnd) {
      if (this.#stage === "rows") this.#rows += 1;
      return false;
    }
    if (this.#stage === "definitions") {
      this.#groups -= 1;
      return this.#groups === 0;
    }
    const status = this.#readStatus(payload, 3);
    if (this.#stage === "columns" && (status & STATUS.cursor) === 0) {
      this.#stage = "rows";
      return false;
    }
    this.result = { result: `${this.#rows} rows`, hasFailed: false };
    return this.#isLast();
  }

  #first(payload: Buffer): boolean {
    if (this.#kind === "single") {
      if (payload[0] === OK) this.#readOk(payload);
      return true;
    }
    if (this.#kind === "prepared") {
      this.preparedId = payload.readUInt32LE(1);
      this.#groups = [5, 7].filter((at) => payload.readUInt16LE(at) > 0).length;
      this.#stage = "definitions";
      return this.#groups === 0;
    }
    if (payload[0] === LOCAL_FILE) return true;
    if (payload[0] !== OK) {
      this.#stage = "columns";
      return false;
    }
    this.#readOk(payload);
    return this.#isLast();
  }

  #readOk(payload: Buffer): void {
    const affected = lengthAt(payload, 1);
    this.rowCount = affected.value;
    this.#readStatus(payload, lengthAt(payload, affected.next).next);
    this.result = { result: `${affected.value} rows affected`, hasFailed: false };
  }

  #readStatus(payload: Buffer, at: number): number {
    this.#status = payload.readUInt16LE(at);
    const shown = this.#hidesTransaction ? this.#status & ~STATUS.inTransaction : this.#status;
    payload.writeUInt16LE(this.#announcesMore ? shown | STATUS.moreResults : shown, at);
    return this.#status;
  }

  #isLast(): boolean {
    if (((this.#status ?? 0) & STATUS.moreResults) === 0) return true;
    this.#stage = "first";
    this.#rows = 0;
    return false;
  }
}
