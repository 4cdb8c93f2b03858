/** Builds a fake recording of requests from plain data, for tests of the code that plans trials from a recording. */
import { exactRequest } from "../../http/actions/request/exact-request.ts";
import type { JourneyRequest } from "../../journeys/record/journey-requests.ts";
import { tableOf } from "../../model/run/table-state.ts";

type Row = { readonly id: string } & Readonly<Record<string, string>>;

export interface RequestSketch {
  /** The request's path. Each segment with a digit counts as an id. */
  readonly path: string;
  readonly token?: string;
  readonly key?: string;
  readonly body?: object;
  readonly reply?: object;
  readonly reads?: readonly string[];
  /** The row that the request inserts or replaces in each table. Null empties the table. */
  readonly writes?: Readonly<Record<string, Row | null>>;
}

export function sketchedRequests<const All extends readonly RequestSketch[]>(sketches: All) {
  const rows = new Map(
    sketches.flatMap(({ writes = {} }) => Object.keys(writes).map((place) => [place, [] as Row[]] as const)),
  );
  const checkpoint = () => {
    const tables = new Map([...rows].map(([place, own]) => [place, tableOf(own, ["id"])]));
    return { atMs: 0, states: [{ tables, counters: new Map(), hidden: null }] };
  };
  const routes: string[] = [];
  const requests = sketches.map(({ path, token, key, body = {}, reply = {}, reads = [], writes = {} }) => {
    const [route, before] = [`POST ${path.replace(/[^/]*\d[^/]*/g, ":id")}`, checkpoint()];
    routes.push(route);
    const { length: count } = routes.filter((one) => one === route);
    const changes = Object.entries(writes).map(([place, cells]) => {
      const old = rows.get(place) ?? [];
      const was = old.find(({ id }) => id === cells?.id);
      rows.set(place, cells ? [...old.filter((one) => one !== was), cells] : []);
      return { kind: cells ? (was ? "update" : "insert") : "delete", place, cells: cells ?? {}, was };
    });
    const headers = {
      "content-type": "application/json",
      ...(token && { authorization: `Bearer ${token}` }),
      ...(key && { "idempotency-key": key }),
    };
    const [after, text] = [checkpoint(), JSON.stringify(reply)];
    return {
      name: count > 1 ? `${route} #${count}` : route,
      route,
      shape: route,
      request: exactRequest("POST", path, Object.entries(headers), Buffer.from(JSON.stringify(body))),
      response: { kind: "responded", status: 200, headers: {}, body: { text, bytes: text.length } },
      key,
      onceBy: key && "header",
      before,
      settled: after,
      after,
      changes,
      reads,
      steps: [
        ...reads.map((table) => ({ at: { kind: "read" }, tables: [table] })),
        ...changes.map(({ place }) => ({ at: { kind: "write" }, tables: [place] })),
      ],
    };
  });
  return requests as unknown as { readonly [At in keyof All]: JourneyRequest };
}
