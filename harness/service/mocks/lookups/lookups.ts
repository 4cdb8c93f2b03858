/**
 * Lets a mock answer "did my charge go through?" from the calls that it has executed.
 *
 * A route with `finds` defines the response. In a journey, a read without `finds` also gets the objects, in a guessed
 * shape. The mock reports each guess, so that a trial never blames the service for a wrong one.
 */
import { isDeepStrictEqual } from "node:util";
import { parseJson, pointerTo, valueAt } from "../../../core/json.ts";
import { snakeCased } from "../../../core/snake-cased.ts";
import type { GuessedReply } from "../../../model/run/store-state.ts";
import { type DependencyFile, type FixedResponse, GUESSED_BODY } from "../../../model/target/target-dependencies.ts";
import { covers, fixedReply, isRead, responseTo, routeOf } from "../declared-routes.ts";
import type { Executed, Handler } from "../preset.ts";
import { bodyWith, listIn } from "./found-body.ts";
import { type MadeObject, MadeObjects, type ReadCall } from "./made-objects.ts";
import { type Term, termsOf } from "./search-terms.ts";

const ASKS = /(^|_)(search|query|lookup|find|status|[ei]nquir[ey]|retrieve|list|get|check)(_|$)/;
/** Matches path segments that are not resource names, such as `api` or `v1`. */
const NO_NOUN = /^(api|v\d\w*|create|new|initiali[sz]e|verify|by(_.*)?|ref(erence)?|)$/;
const NOT_FOUND = { status: 404, headers: {}, body: { error: "not found" } };

export class Lookups {
  readonly objects = new MadeObjects();
  /** The responses that an experiment is trying or has found, by route. They override the target file. */
  readonly learned = new Map<string, FixedResponse>();
  /** Called for each guessed response. Set only in runs that use checkpoints. */
  onGuess: ((guess: GuessedReply) => void) | undefined;
  readonly #file: DependencyFile;
  readonly #hasPreset: boolean;
  readonly #hasFinds: boolean;
  /** The resource names, such as `charge`, of the objects that calls have created in any trial. */
  readonly #nouns = new Set<string>();

  /** With `hasPreset`, the preset's routes are left alone, because a preset keeps its own objects. */
  constructor(file: DependencyFile, hasPreset: boolean) {
    this.#hasPreset = hasPreset;
    this.#file = file;
    this.#hasFinds = Object.values(file.respond ?? {}).some(({ finds }) => finds !== undefined);
  }

  /**
   * Wraps a handler, so that writes are remembered and lookups find them. Returns null if the mock refuses the call.
   */
  over(handler: Handler | null, call: ReadCall): Handler | null {
    if (!this.#hasFinds && this.onGuess === undefined) return handler;
    const route = handler?.route ?? routeOf(call.request);
    const [pattern = "", declared] = responseTo(this.#file, call.request) ?? [];
    const response = this.learned.get(route) ?? declared;
    const isAligned = pattern.split("/").length === route.split("/").length && !/^\w+ \/\*$/.test(pattern);
    const ignored = this.#file.ignoredParameters?.map(snakeCased) ?? [];
    const terms = () =>
      termsOf(isAligned ? pattern : route, call.request, call.fields).filter(({ name }) => !ignored.includes(name));
    const find = () => this.objects.find(terms());
    const { finds } = response ?? {};
    const isWanted = (one: MadeObject) => (finds ? covers(finds, one.route) : nounOf(one.route) === nounOf(route));
    const withDoubt = (executed: Executed) => this.#withDoubt(route, executed, terms(), isWanted);
    if (response && finds) return { route, noun: null, execute: () => withDoubt(answered(response, find())) };
    const isOfOthers = handler?.isForwarded || (this.#hasPreset && declared === undefined);
    if (handler !== null && isOfOthers) return handler;
    const isGuess = handler === null || isDeepStrictEqual(declared?.body, GUESSED_BODY);
    const mayAsk = handler === null || handler.noun === null || (isGuess && pattern === "POST /*");
    const isLookup = isRead(call.request, call.text) || (mayAsk && ASKS.test(wordsOf(route).at(-1) ?? ""));
    if (isLookup && this.onGuess && !isOfOthers) {
      const guessing = this.#guessing(handler, { route, declared, isGuess, find });
      return guessing && afterwards(guessing, withDoubt);
    }
    if (handler === null) this.onGuess?.({ route });
    return handler?.noun ? afterwards(handler, (executed) => this.#remember(route, call, executed)) : handler;
  }

  /** Notes the unknown parameters that hide an object. An empty `ignoredParameters` says that all are filters. */
  #withDoubt(
    route: string,
    executed: Executed,
    terms: readonly Term[],
    isWanted: (one: MadeObject) => boolean,
  ): Executed {
    const { ignoredParameters: ignored } = this.#file;
    const hiding = ignored?.length === 0 ? [] : this.objects.hidingParameters(terms, isWanted);
    if (hiding.length === 0) return executed;
    const parameter = [...(ignored ?? []), ...hiding].join(", ");
    this.onGuess?.({ route, parameter });
    return this.onGuess ? executed : { ...executed, parameter };
  }

  #remember(route: string, call: ReadCall, executed: Executed): Executed {
    this.#nouns.add(nounOf(route));
    if (executed.result === "executed") this.objects.note(route, call, executed);
    return executed;
  }

  #guessing(handler: Handler | null, { route, declared, isGuess, find }: OpenLookup): Handler | null {
    const isOwn = (one: MadeObject): boolean => nounOf(one.route) === nounOf(route);
    const tell = (body?: unknown): void =>
      this.onGuess?.({ route, found: [...new Set(find().map((one) => one.route))].sort(), body });
    if (handler === null) {
      const own = route.includes("*") ? find().filter(isOwn) : [];
      tell();
      const execute = () => answered({ status: 200, headers: {} }, own);
      return own.length === 0 ? null : { route, noun: null, execute };
    }
    return afterwards(handler, (executed) => {
      const body = declared ? declared.body : parseJson(String(executed.reply.body));
      const [list, own] = [listIn(body), find().filter(isOwn)];
      const isEmpty = list !== undefined && isDeepStrictEqual(valueAt(body, list.map(pointerTo).join("")), []);
      // Keep a non-empty list from the target file, because its items are seed data.
      if (declared && list && !isEmpty) return executed;
      const saysNone = isEmpty || executed.result !== "executed";
      const isAboutMade = this.#nouns.has(nounOf(route));
      const mayBeWrong = saysNone ? (isAboutMade ? own : find()).length > 0 : isGuess || isAboutMade;
      if (mayBeWrong) tell(executed.result === "executed" ? body : undefined);
      const canHoldObjects = executed.result === "executed" && (list !== undefined || /[*{]/.test(route));
      return own.length > 0 && canHoldObjects
        ? answered({ status: 200, headers: {}, ...declared, body }, own)
        : executed;
    });
  }
}

interface OpenLookup {
  readonly route: string;
  readonly declared: FixedResponse | undefined;
  /** The target file has no response for the route, or only the one that `init` guessed. */
  readonly isGuess: boolean;
  find(): readonly MadeObject[];
}

function answered(response: FixedResponse, all: readonly MadeObject[]): Executed {
  const { finds, body = {}, notFound = listIn(body) ? undefined : NOT_FOUND } = response;
  const found = all.filter(({ route }) => finds === undefined || covers(finds, route));
  const chosen = found.length === 0 && notFound ? notFound : { ...response, body: bodyWith(body, found) };
  return fixedReply(chosen, found[0]?.id ?? "");
}

function afterwards(handler: Handler, change: (executed: Executed) => Executed): Handler {
  return {
    ...handler,
    execute(lookup) {
      const executed = handler.execute(lookup);
      return executed instanceof Promise ? executed.then(change) : change(executed);
    },
  };
}

/** The resource name of a route, such as `charge` for both `POST /v1/charges` and `GET /v1/charges/search`. */
function nounOf(route: string): string {
  return (wordsOf(route).findLast((word) => !NO_NOUN.test(word) && !ASKS.test(word)) ?? "").replace(/s$/, "");
}

function wordsOf(route: string): readonly string[] {
  const parts = route.split(/[/:.]/).slice(1);
  return parts.filter((part) => !/[*{]|^(json)?$/.test(part)).map((part) => snakeCased(part).replaceAll("-", "_"));
}
