/** Writes steps as operations. The earlier steps that a request depends on become its `setup`. */

import { namesIn } from "../../core/placeholder.ts";
import { type KeyPlace, placeInWords, USUAL_PLACE } from "../../http/samples/key-place.ts";
import {
  leavesIn,
  nameAt,
  operationName,
  type Sample,
  type Written,
  writtenRequest,
} from "../../http/samples/sample.ts";
import { Names } from "../../journeys/recordings/linking/step.ts";
import { AMOUNT } from "../../model/text/amounts.ts";
import { keyIn, withoutKey } from "../../operations/detect/given-request.ts";
import type { LeftOut } from "../requests/plan.ts";
import { withKey } from "../requests/request-options.ts";
import type { Step } from "./unsent-steps.ts";

/** An operation or a delivery. */
export interface Described {
  readonly name: string;
  /** The method and path, such as `POST /orders`. */
  readonly line: string;
  readonly isNamed: boolean;
  readonly section: "operations" | "deliveries";
  readonly written: Written;
}

export interface Operations {
  readonly described: readonly Described[];
  /** The headers that all requests share, and the sign-up and login. */
  readonly caller: Written;
  /** Null if no operation is left. */
  readonly key: KeyPlace | null;
  readonly leftOut: readonly LeftOut[];
}

const NO_KEY = "it has no idempotency key. Name it with --request, or write it by hand with `once`";

/** `chosen` is the place of the key that the user has named. */
export function operationsFrom(steps: readonly Step[], chosen: KeyPlace | null): Operations {
  const writes = steps.filter(
    (step, index) =>
      !step.isAccount && step.request.method !== "GET" && steps.findIndex(({ line }) => line === step.line) === index,
  );
  const wanted = writes.some(({ isNamed }) => isNamed) ? writes.filter(({ isNamed }) => isNamed) : writes;
  const placeOf = (step: Step) => keyIn(sampleOf(step)) ?? chosen ?? (step.isNamed ? USUAL_PLACE : null);
  const key = wanted.map(placeOf).find(Boolean) ?? null;
  const whyNot = (place: KeyPlace | null): string | null => {
    if (place === null || key === null) return NO_KEY;
    return placeInWords(place) === placeInWords(key)
      ? null
      : `its key is in the ${placeInWords(place)}: write another file for it`;
  };
  const kept = wanted.filter((step) => whyNot(placeOf(step)) === null);
  const headers = sharedHeaders(kept);
  const described = kept.map((step): Described => {
    const sample = withoutKey(withoutHeaders(sampleOf(step), headers), key ?? USUAL_PLACE);
    const keyHeader = key && "header" in key ? { [key.header.toLowerCase()]: "" } : {};
    const setup = setupOf(preparing(step, steps), headers);
    const amount = leavesIn(sample.body).find(({ pointer }) => AMOUNT.test(nameAt(pointer)));
    const written = {
      ...(Object.keys(setup).length > 0 && { setup }),
      request: writtenRequest(withoutHeaders(sample, keyHeader)),
      ...(step.redirect !== undefined && { success: [step.status] }),
      ...(amount && { outcome: [amount.pointer] }),
    };
    return { name: operationName(step.line), line: step.line, isNamed: step.isNamed, section: "operations", written };
  });
  const setup = setupOf(
    steps.filter(({ isAccount }) => isAccount),
    {},
  );
  return {
    described,
    caller: { headers, ...(Object.keys(setup).length > 0 && { setup }) },
    key,
    leftOut: wanted.flatMap((step) =>
      kept.includes(step) ? [] : { line: step.line, why: whyNot(placeOf(step)) ?? "" },
    ),
  };
}

/** The earlier steps that create the objects of `step`, or that act on them first, such as a deposit. */
function preparing(step: Step, steps: readonly Step[]): readonly Step[] {
  const earlier = steps.slice(0, steps.indexOf(step)).filter(({ isAccount }) => !isAccount);
  const usedBy = (one: Step) => namesIn(JSON.stringify(one.request));
  const needed = new Set([step]);
  for (const later of needed)
    for (const maker of earlier) {
      const names = Object.keys(maker.take ?? {}).filter((name) => usedBy(later).includes(name));
      if (names.length > 0) needed.add(maker);
      const acts = (one: Step) => one.request.method !== "GET" && usedBy(one).some((name) => names.includes(name));
      for (const action of earlier.slice(0, steps.indexOf(later)).filter(acts)) needed.add(action);
    }
  return earlier.filter((one) => needed.has(one));
}

function setupOf(steps: readonly Step[], shared: Written): Written {
  const names = new Names();
  return Object.fromEntries(
    steps.map((step) => {
      const sample = withoutHeaders(sampleOf(step), shared);
      const request = writtenRequest(withKey(sample, keyIn(sample)));
      const [first, ...more] = Object.entries(step.take ?? {});
      if (first === undefined) return [names.unique(`send_${operationName(step.line)}`), { request }];
      return [first[0], { request, ...first[1], ...(more.length > 0 && { more: Object.fromEntries(more) }) }];
    }),
  );
}

/** The headers with one fixed value in every step, such as the user's credentials. */
function sharedHeaders(steps: readonly Step[]): Written {
  const [first] = steps.map(sampleOf);
  const place = first && keyIn(first);
  const isShared = ([name, value]: readonly [string, string]): boolean =>
    name !== "content-type" &&
    !(place && placeInWords(place) === placeInWords({ header: name })) &&
    !/\$\{(?!env:)/.test(value) &&
    steps.every(({ request }) => request.headers?.[name] === value);
  return Object.fromEntries(Object.entries(first?.headers ?? {}).filter(isShared));
}

function withoutHeaders(sample: Sample, others: Written): Sample {
  return {
    ...sample,
    headers: Object.fromEntries(Object.entries(sample.headers).filter(([name]) => !(name in others))),
  };
}

function sampleOf({ request: { method, path, headers = {}, body = "", form } }: Step): Sample {
  const text = typeof body === "string" && form === undefined ? body : JSON.stringify(form ?? body);
  return { method, path, headers, body: text, ...(form !== undefined && { isForm: true }) };
}
