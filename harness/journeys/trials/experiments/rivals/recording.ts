/** A recording as a set of actions: who sent each request, where its values come from, and which rows it uses. */

import { Failure } from "../../../../core/fail.ts";
import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { originOf, type RecordedAction, type Use } from "../../../../http/actions/recorded-actions.ts";
import { isDistinct, likenessOf } from "../../../../http/actions/value-sources.ts";
import type { RowAt } from "../../../../model/run/rivals.ts";
import { type ChangedRow, tablesIn } from "../../../play/state/checkpoint.ts";
import { isCredentialOf } from "../../../record/credential-headers.ts";
import { creatorOf, journeyActionsOf, writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { sequenceOf } from "../../../record/record-test.ts";
import { storedFormsOf } from "../../../record/stored-ids.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { namedRows } from "../requests/named-rows.ts";
import { distinctRequests, distinctRows } from "./alike.ts";

/** A row that a request writes or names. If it only names the row, `before` and `after` are one object. */
export interface UsedRow extends ChangedRow, RowAt {
  /** The request that inserted the row. Undefined for seed data. */
  readonly creator: JourneyRequest | undefined;
}

const shared = onceFor((all: readonly JourneyRequest[]) => new Recording(distinctRequests(all)));

export const recordingOf = onceFor(
  ({ request, all, recorded = all }: JourneyRoute): Recording =>
    shared(recorded).all.includes(request) ? shared(recorded) : new Recording(distinctRequests(recorded, request)),
);

export class Recording {
  readonly all: readonly JourneyRequest[];
  readonly #actionsFrom = onceFor((first: JourneyRequest) => journeyActionsOf(this.sequenceOf(first)));

  constructor(all: readonly JourneyRequest[]) {
    this.all = all;
  }

  named(name: string): JourneyRequest {
    const request = this.all.find((one) => one.name === name);
    if (request === undefined) throw new Failure("usage", `the journey no longer sends ${name}: run all of it again`);
    return request;
  }

  readonly sequenceOf = onceFor((request: JourneyRequest) => sequenceOf(request, this.all));

  /** Lists the earlier requests whose effects are in the checkpoint before this request. */
  readonly before = onceFor((request: JourneyRequest): readonly JourneyRequest[] => {
    const sequence = this.sequenceOf(request);
    return sequence.slice(0, sequence.indexOf(request));
  });

  actionOf(request: JourneyRequest): RecordedAction {
    const earlier = this.before(request);
    return this.#actionsFrom(earlier[0] ?? request)[earlier.length] as RecordedAction;
  }

  /** The earlier requests from which these values of the request come. */
  sourcesOf(request: JourneyRequest, uses = this.actionOf(request).uses): readonly JourneyRequest[] {
    // A request depends on an earlier one only through an id, a name, or a value from its response.
    // Two requests may send the same idempotency key or free text without needing each other.
    const needs = ({ variable, slot }: Use): boolean =>
      "source" in variable || (["id", "name"].includes(variable.kind) && slot.kind !== "header");
    return [...new Set(uses.filter(needs).flatMap((use) => this.before(request)[originOf(use) ?? -1] ?? []))];
  }

  /** Returns these requests and all earlier ones from which they take values, directly or indirectly. */
  withSources(requests: readonly JourneyRequest[]): readonly JourneyRequest[] {
    const found = new Set(requests);
    for (const one of found) for (const source of this.sourcesOf(one)) found.add(source);
    return [...found];
  }

  readonly credentialsOf = onceFor((request: JourneyRequest): readonly Use[] =>
    this.actionOf(request).uses.filter(
      ({ slot, recorded }) => slot.kind === "header" && isCredentialOf(request, slot.name) && recorded !== request.key,
    ),
  );

  /** The requests that gave this one its credentials, such as a sign-up and a sign-in. */
  signInOf(request: JourneyRequest): readonly JourneyRequest[] {
    return this.withSources(this.sourcesOf(request, this.credentialsOf(request)));
  }

  /**
   * Whether two requests come from the same customer. It is enough that they share one token or one account name,
   * because the other credentials, such as cookies, may change between requests.
   */
  haveOneCustomer(one: JourneyRequest, other: JourneyRequest): boolean {
    const [ours, theirs] = [this.#customerOf(one), this.#customerOf(other)];
    const isFixed = ours.issued.length + theirs.issued.length === 0;
    return ours.fixed === theirs.fixed && (isFixed || ours.issued.some((value) => theirs.issued.includes(value)));
  }

  /** Whether the row was created by or for the customer who sends this request. */
  owns(request: JourneyRequest, { creator }: UsedRow): boolean {
    if (creator === undefined) return false;
    const signIn = this.signInOf(request);
    const named = this.sourcesOf(
      creator,
      this.actionOf(creator).uses.filter(({ slot }) => slot.kind !== "header"),
    );
    return [creator, ...named].some((one) => signIn.includes(one)) || this.haveOneCustomer(request, creator);
  }

  /** Lists the rows that a request writes or names. Their order is the same in each recording, even with random ids. */
  readonly rowsOf = onceFor((request: JourneyRequest): readonly UsedRow[] => {
    const earlier = [...this.before(request), request];
    const used = [...writtenRows(request), ...this.#namedBy(request)].filter(({ table }) => !table.dependency);
    const ageOf = ({ creator }: Pick<UsedRow, "creator">): number => (creator ? earlier.indexOf(creator) : -1);
    const placeOf = ({ creator, id }: Omit<UsedRow, "nth">): number =>
      (isDistinct(id) && creator?.response.body.text.indexOf(id)) || 0;
    const inOrder = (rows: readonly ChangedRow[]) =>
      rows
        .map((row) => ({ ...row, creator: creatorOf(row, earlier) }))
        .sort(
          (one, other) => ageOf(one) - ageOf(other) || placeOf(one) - placeOf(other) || one.id.localeCompare(other.id),
        );
    return [...grouped(used, ({ place }) => place).values()].flatMap((rows) =>
      distinctRows([...grouped(rows, ({ id }) => id).values()].map(([row]) => row))
        .flatMap(inOrder)
        .map((row, nth) => ({ ...row, nth })),
    );
  });

  rowAt(request: JourneyRequest, { place, nth }: RowAt): UsedRow | undefined {
    return this.rowsOf(request).find((row) => row.place === place && row.nth === nth);
  }

  readonly #customerOf = onceFor((request: JourneyRequest) => {
    const uses = this.credentialsOf(request);
    const accounts = this.sourcesOf(request, uses)
      .flatMap((issuer) => this.actionOf(issuer).uses)
      .filter(({ variable }) => "kind" in variable && variable.kind === "name");
    return {
      fixed: uses.flatMap(({ variable, recorded }) => ("kind" in variable ? recorded : [])).join(),
      issued: [...uses.filter(({ variable }) => "source" in variable), ...accounts].map(({ variable }) => variable),
    };
  });

  #namedBy(request: JourneyRequest): readonly ChangedRow[] {
    const tables = tablesIn(request.before);
    const created = this.actionOf(request).uses.flatMap((use) =>
      this.sourcesOf(request, use.slot.kind === "header" ? [] : [use])
        .flatMap(writtenRows)
        .filter(({ id, before }) => !before && storedFormsOf(use.recorded).includes(id))
        .sort((one, other) => likenessOf(use.slot.name, other.place) - likenessOf(use.slot.name, one.place))
        .slice(0, 1),
    );
    return [...created, ...namedRows(request).filter(({ isChanged }) => !isChanged)].flatMap(({ place, id }) => {
      const table = tables.get(place);
      const row = table?.rows.get(id);
      return table && row ? { place, id, table, before: row, after: row } : [];
    });
  }
}
