/**
 * Used when other plays have changed an object in the user's own mock, such as by refunding a payment. This play's
 * writes are repeated to create a copy (a "twin"), and the call goes to that copy. The service still sees only the
 * original ids.
 */
import type { Incoming, Reply } from "../processor/processor-server.ts";
import { namesInReply, type Subject } from "./call-subject.ts";
import { type Exchange, type OwnServer, otherLike } from "./own-server.ts";

const WRITES_MAX = 20;
/** Only such ids are replaced, because a short number may also be an amount. */
const DISTINCT_ID = /\D|\d{6}/;

export interface TwinReply {
  readonly reply: Reply;
  /** The original ids that were replaced with the ids of copies. */
  readonly ids: ReadonlySet<string>;
}

interface Call {
  readonly request: Incoming;
  readonly subject: Subject;
  readonly sentKey: string | null;
}

/**
 * `writes` must be in order. Returns null if they created no object that the call refers to, or if they cannot be
 * repeated.
 */
export async function replyOfTwin(
  server: OwnServer,
  writes: readonly Exchange[],
  call: Call,
): Promise<TwinReply | null> {
  const made = writes.flatMap((write) => newIdsOf(write).map(([, id]) => id));
  const hasFixedKey = server.keyHeader === undefined && [call, ...writes].some(({ sentKey }) => sentKey !== null);
  const references = call.subject.isWrite ? [] : call.subject.names.filter((name) => isReference(server, name));
  const hasObject = references.length > 0 || call.subject.names.some((name) => made.includes(name));
  if (writes.length > WRITES_MAX || hasFixedKey || !hasObject) return null;
  const [twins, keys] = [new Map<string, string>(), new Map<string, string>()];
  for (const reference of references) {
    const twin = otherLike(reference);
    twins.set(reference, twin).set(encodeURIComponent(reference), encodeURIComponent(twin));
  }
  const send = ({ request, sentKey }: Call): Promise<Reply> => {
    if (sentKey !== null && !keys.has(sentKey)) keys.set(sentKey, server.unusedKey(sentKey));
    const [path = "", query = "", body = ""] = [request.path, request.query, request.body.toString("latin1")].map(
      (text) => replaced(text, twins),
    );
    return server.send({ ...request, path, query, body: Buffer.from(body, "latin1") }, keys.get(sentKey ?? "") ?? null);
  };
  for (const write of writes) {
    const reply = await send(write);
    if (reply.status !== write.reply.status) return null;
    const names = namesInReply(reply);
    for (const [pointer, id] of newIdsOf(write))
      if (!twins.has(id) && (names.get(pointer) ?? id) !== id) twins.set(id, names.get(pointer) ?? id);
    server.add({ ...write, names: new Set([...write.names].map((name) => twins.get(name) ?? name)) });
  }
  const reply = await send(call);
  const body = replaced(
    Buffer.from(reply.body).toString("latin1"),
    new Map([...twins].map(([id, twin]) => [twin, id])),
  );
  const { "content-length": _, ...headers } = reply.headers;
  return { reply: { ...reply, headers, body: Buffer.from(body, "latin1") }, ids: new Set(twins.keys()) };
}

/** Whether the service chose this name for an object that it created. The twin can then get another name. */
function isReference({ effects }: OwnServer, name: string): boolean {
  const first = effects.find(({ names }) => names.has(name));
  return DISTINCT_ID.test(name) && first?.subject.references.includes(name) === true;
}

/** The ids that a response introduced, with their JSON pointers. */
function newIdsOf({ subject, reply }: Exchange): readonly (readonly [pointer: string, id: string])[] {
  return [...namesInReply(reply)].filter(([, id]) => !subject.names.includes(id) && DISTINCT_ID.test(id));
}

function replaced(text: string, others: ReadonlyMap<string, string>): string {
  if (others.size === 0) return text;
  const ids = [...others.keys()].map((id) => id.replace(/\W/g, "\\$&"));
  return text.replace(new RegExp(`(?<![\\w-])(?:${ids.join("|")})(?![\\w-])`, "g"), (id) => others.get(id) ?? id);
}
