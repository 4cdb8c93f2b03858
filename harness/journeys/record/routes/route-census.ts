/**
 * Lists the service's writing routes once all journeys are recorded. The history stores the routes that no test sends.
 * The list comes from the web framework's router, or else from the OpenAPI document, or else from the source code.
 */

import { firstOfEach } from "../../../core/grouped.ts";
import type { RouteList } from "../../../model/run/route-list.ts";
import { isJobName } from "../../../model/run/timed-job.ts";
import { type JourneyFile, snapshotNameOf } from "../../../model/target/journeys.ts";
import { plainAnswerOf } from "../../../model/target/route-answer.ts";
import { differInPrefix, shapeOf } from "../../../model/target/route-match.ts";
import { redacted, withoutEnvironment } from "../../../model/target/secrets.ts";
import {
  ORIGIN_WORDS,
  ROUTE_ORIGINS,
  type RouteOrigin,
  type ServiceRoute,
} from "../../../model/target/service-routes.ts";
import type { RunContext } from "../../../service/run-context.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import { type JourneyRequest, withoutJobs } from "../journey-requests.ts";
import { documentedRoutes } from "./documented.ts";
import {
  type Knowledge,
  type Listed,
  listOfSource,
  type SentRequest,
  unlistedAmong,
  unreachedIn,
} from "./unreached.ts";

interface Recorded extends SentRequest {
  readonly route: string;
}

export class RouteCensus {
  /** The routes that no test sends. The list is empty until all journeys are recorded. */
  unreached: RouteList["unreached"] = [];
  readonly #service: RunContext;
  readonly #target: RestorableTarget;
  readonly #journeys: readonly (readonly [string, JourneyFile])[];
  readonly #recordings = new Map<string, readonly Recorded[]>();

  constructor(service: RunContext, target: RestorableTarget) {
    this.#service = service;
    this.#target = target;
    this.#journeys = Object.entries(service.target.file.journeys ?? {});
  }

  /**
   * Adds a recorded journey. `unreplayed` has the routes that an in-process test suite has called, but that Idemproof
   * has not sent to the running service.
   */
  async add(journey: string, all: readonly JourneyRequest[], unreplayed: readonly string[] = []): Promise<void> {
    const { journal, target } = this.#service;
    if (target.routesInCode === undefined || this.#recordings.has(journey)) return;
    this.#recordings.set(journey, [
      ...withoutJobs(all).map(({ route, request: { method, path }, response: { status } }) => {
        return { route, line: `${method} ${path}`, status };
      }),
      ...unreplayed.filter((one) => all.every(({ route }) => route !== one)).map((route) => ({ route, line: route })),
    ]);
    if (this.#recordings.size < this.#journeys.length) return;
    const list = await this.#list([...this.#recordings.values()].flat());
    this.unreached = list.unreached;
    journal.record({ type: "routes", at: this.#service.now(), list });
  }

  async #list(sent: readonly Recorded[]): Promise<RouteList> {
    const { target, secrets } = this.#service;
    const [journey = "", file] = this.#journeys.find(([, one]) => one.unreached) ?? this.#journeys[0] ?? [];
    const saved = file?.unreached;
    const listed = await this.#firstOf(ROUTE_ORIGINS, sent);
    const isSame = saved === undefined || saved.from === listed.from;
    const other = isSame ? listed : await this.#firstOf([saved.from], sent);
    const basis = other.from === saved?.from ? other : undefined;
    const isOutdated = file?.saved && saved?.from !== listed.from && !target.updatesSnapshots;
    const gaps = [
      ...(isOutdated ? [outdatedText(snapshotNameOf(journey, file), saved?.from)] : []),
      ...gapsOf(listed, sent),
      ...(listed.uncounted ?? []),
    ];
    return {
      from: listed.from,
      count: listed.routes.length,
      unreached: unreachedIn(listed, basis, this.#knowledge(sent)).map((one) => this.#withCode(one)),
      journey,
      gaps: gaps.map((one) => redacted(one, secrets)),
    };
  }

  /**
   * Takes the routes from the web framework's router, or else from the OpenAPI document, or else from the source code.
   * It tries the first two only if `origins` lists them.
   */
  async #firstOf(origins: readonly RouteOrigin[], sent: readonly Recorded[]): Promise<Listed> {
    const { running, target } = this.#service;
    const ofRouter = origins.includes("router") ? running.lineHook?.routers.read() : undefined;
    if (ofRouter?.routes.length) return this.#shown({ from: "router", ...ofRouter });
    const lines = sent.map(({ line }) => line);
    const routes = origins.includes("openapi") ? await documentedRoutes(this.#service, this.#target, lines) : undefined;
    if (routes?.length) return this.#shown({ from: "openapi", routes });
    return this.#shown(listOfSource(target.routesInCode?.().routes ?? [], sent));
  }

  /**
   * Sorts the routes, and drops duplicates that differ only in parameter names. A secret in a path becomes a parameter.
   */
  #shown(listed: Listed): Listed {
    const hidden = (segment: string): string =>
      withoutEnvironment(redacted(segment, this.#service.secrets)) === segment ? segment : ":secret";
    const all = listed.routes.map((one) => ({ ...one, route: one.route.replaceAll(/(?<=\/)[^/]+/g, hidden) }));
    const keyOf = ({ route }: ServiceRoute): string => route.split(" ").reverse().join(" ");
    const routes = firstOfEach(all, ({ route }) => shapeOf(route));
    return { ...listed, routes: routes.sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1)) };
  }

  /** Adds the file and line to a route that lacks them, if exactly one declaration in the source code matches. */
  #withCode<One extends ServiceRoute>(one: One): One {
    if (one.code) return one;
    const similar = this.#service.target
      .routesInCode?.()
      .routes.filter(({ route }) => differInPrefix(route, one.route));
    const same = similar?.filter(({ route }) => shapeOf(route) === shapeOf(one.route));
    const [found, second] = (same?.length ? same : similar?.filter(({ route }) => /\/\w/.test(route))) ?? [];
    return found?.code && !second ? { ...one, code: found.code } : one;
  }

  #knowledge(sent: readonly Recorded[]): Knowledge {
    const { file, since, otherRequests = [] } = this.#service.target;
    const files = this.#journeys.map(([, one]) => one);
    const answers = files.flatMap(({ routes = {} }) => Object.entries(routes));
    const answered = (word: string) => answers.flatMap(([route, one]) => (plainAnswerOf(one) === word ? route : []));
    const expected = [...answered("once"), ...files.flatMap(({ saved = {} }) => Object.keys(saved))];
    return {
      sent: [...sent, ...otherRequests.map((line) => ({ line }))],
      marked: [...(file.untested ?? []), ...answered("untested")],
      // Restore the upper case of each method, because the keys of `saved` are in lower case.
      expected: expected
        .filter((one) => !isJobName(one))
        .map((one) => one.replace(/\S+/, (word) => word.toUpperCase())),
      saved: files.flatMap(({ unreached }) => unreached?.routes ?? []),
      newlyListed: since?.newlyListed,
    };
  }
}

function outdatedText(snapshot: string, from: RouteOrigin | undefined): string {
  const fact = from
    ? `has its routes from ${ORIGIN_WORDS[from]}, and this run has not, so a new route may raise no question`
    : "does not list the routes that no test reaches, so a new one raises no question";
  return `${snapshot} ${fact}. Run with --update-routes`;
}

function gapsOf(listed: Listed, sent: readonly Recorded[]): readonly string[] {
  const pathsOf = (all: readonly Recorded[]) => [...new Set(all.map(({ route }) => route.split(" ", 2).join(" ")))];
  const shared = pathsOf(sent.filter(({ route }) => /^\S+ \S+ \S|^POST \S*graphql/i.test(route)));
  const unlisted = pathsOf(unlistedAmong(sent, listed)).filter((one) => !shared.includes(one));
  return [
    ...(shared.length > 0
      ? [`the operations behind ${shared.join(", ")} are not counted, so a new one raises no question`]
      : []),
    ...(unlisted.length > 0 && listed.from !== "source"
      ? [`${ORIGIN_WORDS[listed.from]} lacks ${unlisted.join(", ")}, so it may lack routes without a test too`]
      : []),
  ];
}
