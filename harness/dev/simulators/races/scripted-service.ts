/**
 * An in-memory service for tests of races. Each handler is a list of steps in a text, such as
 * `need orders new, update orders paid`. A step names a table, and uses the row whose id is in the request's path, or
 * else row 1.
 *
 * - `update t paid` sets the row's state to `paid`. `update t` appends `+` to the state.
 * - `update t sent` sets the state to the value of the request's field `sent`.
 * - `need t new` responds with 409 unless the state is `new`.
 * - `skip t paid` responds with 200 at once if the state is `paid`.
 * - `own t` responds with 403 if the row belongs to another user.
 * - `take t` subtracts 1 from the state, or responds with 409 if nothing is left.
 * - `insert t` adds a row, and puts its id into the response. The id of a row in `users` serves as a token.
 */
import { createHash } from "node:crypto";
import { exactRequest, fieldsOf } from "../../../http/actions/request/exact-request.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../../journeys/play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { sketchedHandler } from "../../testing/handler-sketch.ts";

export interface Script extends Partial<JourneyRequest> {
  readonly path: string;
  readonly does: string;
  readonly user?: number;
  readonly body?: object;
}

const VERBS: Readonly<Record<string, string>> = { need: "select", skip: "select", own: "select", take: "update" };

/** The id of the nth new row of a table. */
export const idIn = (table: string, nth = 1) =>
  createHash("sha256").update(`${table}${nth}`).digest("hex").slice(0, 32);

export const script = (path: string, does: string, more: Partial<Script> = {}): Script => ({
  path: `/${path}`,
  does,
  ...more,
});

export function changesBetween(one: Checkpoint, other: Checkpoint): readonly StateChange[] {
  return changedRows(one, other).map(({ place, before, after: { id: _, ...cells } = {} }) =>
    before
      ? { kind: "update", place, cells, was: before }
      : { kind: place === "bank" ? "call" : "insert", place, cells },
  );
}

export class ScriptedService {
  now: Checkpoint;
  readonly all: JourneyRequest[] = [];

  constructor(scripts: readonly Script[]) {
    const places = scripts.flatMap(({ does }) => does.split(", ").flatMap((step) => step.split(" ")[1] ?? []));
    const seed = (place: string) => tableOf([{ id: "1", state: place === "stock" ? "9" : "new" }], ["id"]);
    this.now = checkpointOf(new Map(places.map((place) => [place, seed(place)])));
    for (const one of scripts) this.all.push(this.#record(one));
  }

  handle({ request, does = "" }: Pick<JourneyRequest, "request"> & { readonly does?: string }) {
    const [done, reply] = [[] as string[], {} as Record<string, string>];
    const user = idIn(request.headers["authorization"] ?? "guest");
    const end = (status: number) => {
      const text = JSON.stringify(reply);
      return {
        response: { kind: "responded", status, headers: {}, body: { text, bytes: text.length } },
        steps: sketchedHandler(done.join(", ")).points,
      };
    };
    for (const [verb = "", place = "", value] of does.split(", ").map((step) => step.split(" "))) {
      done.push(`${VERBS[verb] ?? verb} ${place}`.trim());
      const rows = [...(tablesIn(this.now).get(place)?.rows.values() ?? [])];
      const row = rows.find(
        ({ id }) => id === (request.path.startsWith(`/${place}/`) ? request.path.split("/")[2] : "1"),
      );
      const { state, owner } = row ?? {};
      const store = (all: typeof rows) => {
        this.now = checkpointOf(new Map(tablesIn(this.now)).set(place, tableOf(all, ["id"])));
      };
      const set = (to = "") => store(rows.map((one) => (one === row ? { ...one, state: to } : one)));
      const stops: Record<string, number | false> = {
        need: state !== value && 409,
        skip: state === value && 200,
        own: owner !== user && 403,
        take: Number(state) < 1 && 409,
        update: !row && 404,
      };
      const status = stops[verb];
      if (status) return end(status);
      if (verb === "take") set(String(Number(state) - 1));
      if (verb === "update") set(value === "sent" ? fieldsOf(request).get("/sent") : (value ?? `${state}+`));
      if (verb !== "insert" && verb !== "call") continue;
      const id = idIn(place, rows.length);
      store([...rows, { id, state: "new", owner: user, email: fieldsOf(request).get("/email") ?? "" }]);
      reply[place === "users" ? "token" : `${place}_id`] = id;
    }
    return end(200);
  }

  #record({ path, does, user, body = {}, ...more }: Script): JourneyRequest {
    const headers = {
      "content-type": "application/json",
      ...(user && { authorization: `Bearer ${idIn("users", user)}` }),
      ...(more.key && { "idempotency-key": more.key }),
    };
    const request = exactRequest("POST", path, Object.entries(headers), Buffer.from(JSON.stringify(body)));
    const [route, before] = [path.split("/").at(-1), this.now];
    const { length: count } = this.all.filter((one) => one.route === route);
    const { response, steps } = this.handle({ request, does });
    return {
      name: count ? `${route} #${count + 1}` : route,
      route,
      shape: route,
      does,
      request,
      response,
      steps,
      before,
      responded: this.now,
      settled: this.now,
      after: this.now,
      dependencies: [],
      changes: changesBetween(before, this.now),
      reads: steps.flatMap(({ at, tables }) => (at.kind === "read" && !at.isLate ? tables : [])),
      ...more,
    } as unknown as JourneyRequest;
  }
}

function checkpointOf(tables: ReturnType<typeof tablesIn>): Checkpoint {
  return { atMs: 0, states: [{ tables, counters: new Map(), hidden: null }] };
}
