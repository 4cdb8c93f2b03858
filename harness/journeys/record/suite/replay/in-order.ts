/**
 * Replays requests whose test has its own store, such as SQLite or a mock. The requests before each one build its state
 * at the real service, and their responses give its ids and tokens.
 *
 * The tests run one after the other on the same state, as a smoke test would, so their routes can race with each other.
 * If the service refuses a request there, that request gets another try on empty stores.
 */

import { firstOfEach, grouped } from "../../../../core/grouped.ts";
import { exactRequest, fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import type { RequestLinks, TextResponse } from "../../../../model/run/suite-requests.ts";
import type { LoggedRequest, NamedRequest } from "../harvest.ts";
import { READS, useOf } from "../ways.ts";
import { preludesOf } from "./preludes.ts";
import { type ReplayResult, type ReplayTools, WRITES_NOTHING, writtenBy } from "./replay-tools.ts";
import type { Accepted } from "./service-client.ts";

/** Limits for one route: on its different requests, on its refusals, and on its requests with the same field names. */
const LIMITS = { writes: 60, reads: 1, refusals: 4, alike: 10 };
/** A test's own token may have more rights, so the first round keeps it. Each round may create objects for the next. */
const BORROWING_ROUNDS = ["ids", "ids and token", "ids and token"] as const;

interface Sequence {
  readonly accepted: Accepted[];
  /** By the index of a request in the log: its response from the real service. */
  readonly responses: Map<number, TextResponse>;
}

export class OrderedReplay {
  readonly #log: readonly LoggedRequest[];
  readonly #tools: ReplayTools;
  readonly #links: RequestLinks;
  readonly #sequences: Sequence[] = [];
  /** By the index of a request: why the service has refused it in every try. */
  readonly #refused = new Map<number, string>();
  /** The sequence whose last state the stores hold now. */
  #current: Sequence | undefined;

  constructor(log: readonly LoggedRequest[], tools: ReplayTools) {
    this.#log = log;
    this.#tools = tools;
    this.#links = tools.linker.linksOf(log);
  }

  async replay(isWanted: (request: LoggedRequest) => boolean): Promise<ReplayResult> {
    const chosen = this.#chosen(isWanted);
    for (const [at, index] of chosen.entries()) {
      this.#tools.tell(at, chosen.length);
      const refusals = [...this.#refused.keys()].filter((one) => useOf(this.#at(one)) === useOf(this.#at(index)));
      const form = formOf(this.#at(index));
      const alike = this.#sequences
        .flatMap(({ accepted }) => accepted)
        .filter(({ request }) => useOf(request) === useOf(this.#at(index)) && formOf(request) === form);
      if (refusals.length < LIMITS.refusals && alike.length < LIMITS.alike) await this.#place(index);
    }
    for (const what of BORROWING_ROUNDS)
      for (const index of [...this.#refused.keys()]) {
        const accepted = this.#sequences.flatMap(({ responses }) => [...responses.keys()]);
        if (!READS.test(this.#at(index).method) && this.#links.borrow(index, accepted, what)) await this.#place(index);
      }
    const sequences = this.#sequences.map(({ accepted }) => accepted);
    const idle = sequences.flat().filter((one) => writtenBy(one).length === 0);
    const refusals = [
      ...[...this.#refused].map(([index, reason]) => ({ request: this.#at(index), reason })),
      ...idle.map(({ request }) => ({ request, reason: WRITES_NOTHING })),
    ];
    return { sequences, refusals: refusals.filter(({ request }) => !READS.test(request.method)) };
  }

  /** Many tests begin with the same request. It counts again only if other requests have prepared it. */
  #chosen(isWanted: (request: LoggedRequest) => boolean): readonly number[] {
    const wanted = this.#log.flatMap((one, index) => (isWanted(one) ? index : []));
    const idOf = (index: number) => [index, ...this.#links.sourcesOf(index)].map((one) => this.#textOf(one)).join();
    return [...grouped(wanted, (index) => useOf(this.#at(index))).values()]
      .flatMap((same) =>
        READS.test(this.#at(same[0]).method)
          ? same.slice(0, LIMITS.reads)
          : firstOfEach(same, idOf).slice(0, LIMITS.writes),
      )
      .sort((one, other) => one - other);
  }

  /** Adds the request to the last sequence, or else begins a new sequence with it. */
  async #place(index: number): Promise<void> {
    const preludes = preludesOf(index, this.#log, this.#links).map((list) =>
      list.filter((one) => !this.#refused.has(one)),
    );
    const last = this.#sequences.at(-1);
    const isRead = READS.test(this.#at(index).method);
    const fresh = isRead && last ? [] : [...new Map(preludes.map((list) => [String(list), list])).values()];
    const tries = [
      ...(last ? [{ base: last, prelude: preludes[0] ?? [] }] : []),
      ...fresh.map((prelude) => ({ base: undefined, prelude })),
    ];
    const reasons: string[] = [];
    for (const { base, prelude } of tries) {
      const sequence = { accepted: [...(base?.accepted ?? [])], responses: new Map(base?.responses) };
      if (base && base === this.#current) this.#current = sequence;
      for (const one of prelude) await this.#prepareWith(one, sequence);
      const reason = await this.#send(index, sequence);
      if (reason === undefined) {
        if (base) this.#sequences.pop();
        this.#sequences.push(sequence);
        return void this.#refused.delete(index);
      }
      reasons.push(reason);
    }
    // The first try on empty stores is closest to the test.
    if (!this.#refused.has(index)) this.#refused.set(index, reasons[Number(last !== undefined)] ?? "");
  }

  /** If the service refuses a second equal request, such as a sign-up, the response to the first one has the ids. */
  async #prepareWith(index: number, sequence: Sequence): Promise<void> {
    const { responses } = sequence;
    if (responses.has(index) || (await this.#send(index, sequence)) === undefined) return;
    const [, response] = [...responses].findLast(([one]) => this.#textOf(one) === this.#textOf(index)) ?? [];
    if (response) responses.set(index, response);
  }

  /** Resolves to the reason if the service refuses the request. The stores are then restored before the next request. */
  async #send(index: number, sequence: Sequence): Promise<string | undefined> {
    const [original, { target, start, signer, client }] = [this.#at(index), this.#tools];
    const linked = { ...original, ...this.#links.linked(index, sequence.responses) };
    const result = await signer.tryEach(linked, original, async (signed) => {
      if (this.#current !== sequence)
        await target.state.restore(sequence.accepted.at(-1)?.exchange.settled ?? start, { keepsTimes: true });
      this.#current = undefined;
      return client.send(signed, original.response);
    });
    if (typeof result === "string") return result;
    this.#current = sequence;
    sequence.accepted.push(result);
    sequence.responses.set(index, result.response);
    return undefined;
  }

  #at(index: number): LoggedRequest {
    return this.#log[index] as LoggedRequest;
  }

  /** Leaves out the header `host`, because each test may have its own port. */
  #textOf(index: number): string {
    const { method, path, headers, body } = this.#at(index);
    return JSON.stringify([method, path, headers.filter(([name]) => name !== "host"), body]);
  }
}

/** The route of a request, with the names of its headers and fields. */
function formOf({ route, method, path, headers, body }: NamedRequest): string {
  const fields = fieldsOf(exactRequest(method, path, headers, Buffer.from(body, "base64")));
  return JSON.stringify([route, headers.map(([name]) => name), [...fields.keys()]]);
}
