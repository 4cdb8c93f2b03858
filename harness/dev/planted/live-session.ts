/** Relays one connection from a service to PostgreSQL. It alters only the statements that get the defect. */
import type { Socket } from "node:net";
import type { Address } from "../../service/network/address.ts";
import { Wire } from "../../service/store-proxy/wire.ts";
import { bytesOf, type Group, GroupReader } from "../../service/stores/postgres/group.ts";
import { BodyReader, type Message, MessageReader } from "../../service/stores/postgres/messages.ts";
import type { SqlStatement } from "../../service/stores/postgres/statements.ts";
import type { Planter } from "./live-planter.ts";
import { type Altered, dropped, hidden, repeated, rolledBack, type Server } from "./live-statements.ts";
import { placesOf, Transaction } from "./live-transaction.ts";

/** The protocol codes of SSLRequest and GSSENCRequest. */
const ASKS_FOR_ENCRYPTION = [80_877_103, 80_877_104];
/** The message types of a COPY's data. They are forwarded at once. */
const UNGROUPED = ["d", "c", "f"];

/**
 * The SQL texts that were already tested for whether a second execution changes data. Only a run without a defect tests
 * this.
 */
const tried = new Set<string>();

export class PlantingSession {
  readonly #planter: Planter;
  readonly #wire: Wire;
  readonly #transaction: Transaction;
  readonly #fromClient = new MessageReader(false);
  readonly #fromStore = new MessageReader(true);
  readonly #groups = new GroupReader();
  readonly #waiting: Group[] = [];
  #isAltering = false;
  #asked: { readonly messages: Message[]; readonly resolve: (messages: readonly Message[]) => void } | null = null;

  constructor(client: Socket, upstream: Address, planter: Planter) {
    this.#planter = planter;
    this.#transaction = new Transaction(planter);
    this.#wire = new Wire(client, upstream, {
      clientSent: (bytes) => this.#clientSent(bytes),
      storeSent: (bytes) => this.#storeSent(bytes),
      ended: () => this.#wire.cut(),
    });
  }

  #clientSent(bytes: Buffer): void {
    for (const one of this.#fromClient.read(bytes)) {
      if (one.type === "" && ASKS_FOR_ENCRYPTION.includes(new BodyReader(one).int32())) {
        this.#wire.toClient(Buffer.from("N"));
      } else if (this.#transaction.state === null || one.type === "X" || UNGROUPED.includes(one.type)) {
        this.#fromClient.beginTyped();
        this.#wire.toStore(one.bytes);
      } else this.#waiting.push(...[this.#groups.add(one) ?? []].flat());
    }
    this.#advance();
  }

  #storeSent(bytes: Buffer): void {
    for (const one of this.#fromStore.read(bytes)) {
      const asked = this.#asked;
      // Always forward a notification (type A), because it is not part of a statement's response.
      if (asked === null || one.type === "A") this.#deliver(one);
      else if (one.type !== "Z") asked.messages.push(one);
      else {
        this.#asked = null;
        asked.resolve([...asked.messages, one]);
      }
    }
  }

  #deliver(one: Message): void {
    this.#transaction.see(one);
    this.#wire.toClient(one.bytes);
  }

  #advance(): void {
    while (!this.#isAltering) {
      const group = this.#waiting.shift();
      if (group === undefined) return;
      this.#transaction.name(group);
      const [sent, second] = group.statements;
      const isAlone = sent && !second && group.end !== "H" && this.#transaction.isQuiet;
      const altering = isAlone ? this.#alter(group, sent) : null;
      if (altering !== null) void this.#respond(group, altering);
      else {
        this.#transaction.expect(group);
        this.#wire.toStore(bytesOf(group));
      }
    }
  }

  /** Applies the defect to a statement. Returns null if the statement stays unchanged. */
  #alter(group: Group, sent: SqlStatement): Promise<Altered> | null {
    const [planter, transaction, places] = [this.#planter, this.#transaction, placesOf(sent)];
    const server: Server = { isInBlock: transaction.state === "T", ask: (bytes) => this.#ask(bytes) };
    const { operations } = transaction;
    const { kind, text, writes } = sent.statement;
    const isDue = (): boolean => planter.isDue(operations);
    const counted = (altered: Altered): Altered => {
      if (altered.fate === "kept") planter.missed();
      return altered;
    };
    if (kind === "commit" && planter.isAt("rolled-back-commit", transaction.places) && isDue()) {
      transaction.undo();
      return rolledBack(server, group);
    }
    if (planter.isAt("dropped-write", places) && isDue()) return dropped(server, group).then(counted);
    if (planter.isAt("repeated-write", places) && isDue()) return repeated(server, group, () => true).then(counted);
    if (planter.isAt("hidden-row", places)) return hidden(server, group, sent, isDue);
    if (planter.plant !== null || writes.length === 0 || operations.length === 0 || tried.has(text)) return null;
    tried.add(text);
    return repeated(server, group, () => {
      for (const place of places) planter.noteChance("repeated-write", place);
      return false;
    });
  }

  async #respond(group: Group, altering: Promise<Altered>): Promise<void> {
    this.#isAltering = true;
    const { responses, fate } = await altering;
    this.#transaction.expect(group, fate);
    for (const one of responses) this.#deliver(one);
    this.#isAltering = false;
    this.#advance();
  }

  #ask(bytes: Buffer): Promise<readonly Message[]> {
    return new Promise((resolve) => {
      this.#asked = { messages: [], resolve };
      this.#wire.toStore(bytes);
    });
  }
}
