/** Builds the messages ("members") of a group from the `operations` and `deliveries` of a target file. */
import { randomUUID } from "node:crypto";
import { parseJson, valueAt } from "../../../core/json.ts";
import { withValue } from "../../../core/payload-text.ts";
import { lowerCased } from "../../../http/headers.ts";
import type { Variant } from "../../../model/run/trial-plan.ts";
import { fittedKey } from "../../../model/target/contract.ts";
import { KnownResponses } from "../../../model/target/known-responses.ts";
import type { Headers } from "../../../model/target/operation.ts";
import { plainText, withKeyInBody } from "../../../model/target/payload.ts";
import { formText } from "../../../model/target/payload-form.ts";
import { contentTypeOf, filledBody, filledPath } from "../../../model/target/payload-format.ts";
import { type GroupKind, isKeyless } from "../../../model/target/related.ts";
import { signatureOf } from "../../../model/target/signature.ts";
import type { TargetOperation } from "../../../model/target/target.ts";
import type { Member, Message, RelatedObject } from "../../../service/sending/member.ts";
import { signAsRead } from "../../run/calibration/signing-secret.ts";
import { quoted } from "../../run/sending/attempt-headers.ts";
import { namesFor } from "../../run/sending/operation-names.ts";
import type { Stage } from "../../run/stage.ts";
import { isTypeHeader, timeFieldsIn, typeFieldIn, UNKNOWN_TYPE } from "./envelope.ts";

interface Described {
  readonly name: string;
  readonly operation: TargetOperation;
  readonly way: Member["way"];
  readonly caller: string;
  readonly kind: GroupKind;
}

export function membersOf(stage: Stage, names: readonly string[], kind: GroupKind): readonly Member[] {
  const { operations, deliveries, callers } = stage.target.file;
  const all = names.map((name): Described => {
    const [operation, delivery] = [operations[name], deliveries?.[name]];
    if (operation === undefined) throw new Error(`the target file has no member ${name}`);
    const way = delivery === undefined ? "request" : delivery.queue ? "queue" : "webhook";
    return { name, operation, way, caller: operation.caller ?? Object.keys(callers)[0] ?? "", kind };
  });
  const events = all.filter(({ way }) => way !== "request");
  // If the file has operations, its callers are their clients, so deliveries do not get the callers' headers.
  const hasClients = Object.keys(operations).some((name) => deliveries?.[name] === undefined);
  /** Number repeated names, because a race may contain the same operation several times. */
  const nameAt = (index: number): string => {
    const count = names.slice(0, index + 1).filter((one) => one === names[index]).length;
    return `${names[index]}${count > 1 ? `#${count}` : ""}`;
  };
  /** For each object's marker, how many of the group's events have already happened at the sender. */
  const happened = new Map<string, number>();
  return all.map((member, index) => ({
    name: nameAt(index),
    endpoint: member.name,
    way: member.way,
    ...(member.operation.command === undefined
      ? (member.way === "request" || !hasClients) && { caller: member.caller }
      : { command: member.operation.command }),
    ...(isKeyless(kind) && { responses: new KnownResponses(stage.target.contract, member.operation) }),
    message(object, variant) {
      const count = Math.max(happened.get(object.marker) ?? 0, kind === "same" ? all.length : index + 1);
      for (const event of all.slice(happened.get(object.marker) ?? 0, count).filter((one) => events.includes(one))) {
        stage.running.dependencies?.announce(messageOf(stage, event, object, plainOf(event)).request.body);
      }
      happened.set(object.marker, count);
      const template = templateOf(member, events, variant);
      return template && messageOf(stage, member, object, template);
    },
  }));
}

interface Template {
  readonly body: string;
  readonly headers: Headers;
}

function plainOf({ operation }: Described): Template {
  return { body: plainText(operation), headers: operation.request.headers ?? {} };
}

function templateOf(member: Described, events: readonly Described[], variant: Variant): Template | null {
  const plain = plainOf(member);
  if (variant === "plain") return plain;
  if (!events.includes(member)) return null;
  const own = member.operation.request.body;
  if (variant === "unknown-type") {
    const [field, header] = [typeFieldIn(own), Object.keys(plain.headers).find(isTypeHeader)];
    if (header !== undefined) return { ...plain, headers: { ...plain.headers, [header]: UNKNOWN_TYPE } };
    return field === undefined ? null : { ...plain, body: withValue(plain.body, field, UNKNOWN_TYPE) };
  }
  const bodies = events.map((one) => parseJson(plainOf(one).body));
  const fields = timeFieldsIn(own).filter((field) => {
    const times = bodies.map((body) => valueAt(body, field));
    return !times.includes(undefined) && new Set(times).size > 1;
  });
  const body = fields.reduce((text, field) => withValue(text, field, valueAt(bodies.at(-1), field)), plain.body);
  return fields.length === 0 ? null : { ...plain, body };
}

function messageOf(
  stage: Stage,
  member: Described,
  object: Pick<RelatedObject, "marker" | "values">,
  template: Template,
): Message {
  const { name, way, operation, caller, kind } = member;
  const { method, path, form } = operation.request;
  if (operation.command !== undefined) return { request: { method, path, headers: {}, body: "" }, id: null };
  const { contract, file, onlyMembers } = stage.target;
  // Without idempotency keys, each click is a new request, so use a new key if the target file asks for one.
  const id = fittedKey(isKeyless(kind) ? randomUUID() : namesFor(stage.runId, object.marker, name, 1).uuid, contract);
  const ofCaller = stage.sessions.valuesOf(caller);
  const values = { key: id, message: id, ...ofCaller, ...object.values, operation: object.marker };
  const { placement } = contract.key;
  const hasId = method !== "GET" && kind !== "once" && kind !== "scheduled";
  const isKeyed = way === "request" && hasId;
  // Do not add a key field to a member that needs none, because it may refuse unknown fields.
  const ofContract = isKeyed && "body" in placement && !onlyMembers?.includes(name) ? placement.body : undefined;
  const place = file.deliveries?.[name]?.id ?? ofContract;
  const field = typeof place === "string" ? place : undefined;
  const filled = filledBody(template.body, values);
  const json = field === undefined ? filled : withKeyInBody(filled, field, id);
  const body = form === undefined ? json : formText(json);
  const at = Math.floor(Date.now() / 1000);
  const headers = {
    ...(body !== "" && { "content-type": contentTypeOf(operation.request) }),
    ...(isKeyed && "header" in placement && { [placement.header.toLowerCase()]: placement.quoted ? quoted(id) : id }),
    ...lowerCased(template.headers, values),
    ...(typeof place === "object" && { [place.header.toLowerCase()]: id }),
    ...(way === "queue" && { timestamp: String(at), ...(field === undefined && { "message-id": id }) }),
    ...(operation.sign && signatureOf(signAsRead(operation.sign), id, body, at)),
  };
  const request = { method: way === "queue" ? "PUBLISH" : method, path: filledPath(path, values), headers, body };
  return { request, id: hasId ? id : null };
}
