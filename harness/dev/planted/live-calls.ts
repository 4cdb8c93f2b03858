/**
 * Drops or repeats outgoing calls before they reach a mock, as a faulty gateway would. The mock records only the calls
 * that reach it.
 */

import { siteOf } from "../../model/run/outbound.ts";
import { CallFaults } from "../../service/mocks/call-faults.ts";
import { CallLog } from "../../service/mocks/call-log.ts";
import { Mock } from "../../service/mocks/mock.ts";
import type { Incoming } from "../../service/processor/processor-server.ts";
import type { LivePlace } from "./live-plant.ts";
import type { Planter } from "./live-planter.ts";

/** A shadow is a copy of a mock whose log the run never reads. It gets every call, and responds to dropped calls. */
const shadows = new WeakMap<Mock, Mock>();

export function plantAtMocks(planter: Planter): void {
  const { serve } = Mock.prototype;
  Mock.prototype.serve = async function (request, ...rest) {
    if (!hasShadow(this)) return serve.call(this, request, ...rest);
    const faked = await serve.call(shadowOf(this), request, null);
    const place: LivePlace = { verb: "call", name: siteOf(faked.call) };
    const operations = planter.operationsIn(`${request.path}${request.query} ${request.body}`);
    const canDrop = faked.call.result === "executed";
    if (canDrop && planter.isAt("dropped-call", [place]) && planter.isDue(operations)) {
      planter.note(operations, place, "undone");
      return faked;
    }
    const served = await serve.call(this, request, ...rest);
    if (served.call.result !== "executed") return served;
    planter.note(operations, place, "kept");
    if (operations.length > 0 && canDrop) planter.noteChance("dropped-call", place);
    if (operations.length > 0) planter.noteChance("repeated-call", place);
    if (!planter.isAt("repeated-call", [place]) || !planter.isDue(operations)) return served;
    const { call } = await serve.call(this, withoutKey(this, request), ...rest);
    if (call.result === "executed") planter.note(operations, place, "repeated");
    else planter.missed();
    return served;
  };
}

/**
 * A forwarding mock gets no shadow, which would forward each call twice. The legacy `${processor}` gets none either,
 * because its preset and its account are outside the mock.
 */
function hasShadow({ file }: Mock): boolean {
  return file.forward === undefined && (file.preset ?? file.respond ?? file.openapi) !== undefined;
}

function shadowOf(mock: Mock): Mock {
  const shadow = shadows.get(mock) ?? new Mock(mock.name, mock.file, new CallLog(false, () => false), new CallFaults());
  shadows.set(mock, shadow);
  return shadow;
}

function withoutKey({ keyPlace }: Mock, request: Incoming): Incoming {
  if (keyPlace === null || !("header" in keyPlace)) return request;
  const { [keyPlace.header.toLowerCase()]: _, ...headers } = request.headers;
  return { ...request, headers };
}
