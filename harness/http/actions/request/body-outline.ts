/**
 * An outline is a large request body with its bulk cut out, such as files or the later rows of an import. Fields are
 * read and edited in the outline, so the cost does not grow with the body, and all copies of a request share the bulk.
 */

/** A body up to this size is kept whole. */
export const WHOLE_BYTES_MAX = 1024 * 1024;
/** A value or form part longer than this has its middle cut out. */
const VALUE_BYTES_MAX = 4 * 1024;
const END_BYTES = 512;
/** How many members of a JSON list or object are kept when a large body is shortened. */
const MEMBERS_MAX = { list: 200, object: 2_000 };
/** If the shortened body is still larger than this, its fields are not read at all. */
const OUTLINE_BYTES_MAX = 4 * WHOLE_BYTES_MAX;
/**
 * The placeholders for removed bytes, inside a value or between JSON members.
 * Both keep JSON valid, and URL encoding keeps the first.
 */
const MARKS = { inValue: "_idemproof_cut_", between: "\r\t\r\t \t\r\t\r \r\r\t" };
const MARK = new RegExp(Object.values(MARKS).join("|"));
const [QUOTE, BACKSLASH, COMMA] = Buffer.from('"\\,');
const [OPENING, CLOSING] = [[...Buffer.from("[{")], [...Buffer.from("]}")]];

export interface Outline {
  /** The shortened body, with a placeholder for each removed part. */
  readonly text: Buffer;
  readonly cuts: readonly Buffer[];
  /** Set if the body has too many fields to shorten, so that none of them can be read. */
  readonly lacksFields?: boolean;
}

interface Cut {
  readonly from: number;
  readonly to: number;
  readonly mark: string;
}

export function outlineOf(body: Buffer, contentType = ""): Outline {
  if (body.length <= WHOLE_BYTES_MAX) return { text: body, cuts: [] };
  const cuts = cutsOf(body, contentType);
  const keptBytes = (cuts ?? []).reduce((kept, { from, to }) => kept - (to - from), body.length);
  if (cuts !== undefined && keptBytes <= OUTLINE_BYTES_MAX) return without(body, cuts);
  return { ...without(body, middleOf(body, 0, body.length)), lacksFields: cuts !== undefined };
}

/** Puts the removed parts back, and returns the full body as a list of buffers. */
export function piecesOf({ text, cuts }: Outline): readonly Buffer[] {
  if (cuts.length === 0) return [text];
  // Latin-1 converts any bytes to text and back without loss.
  const kept = text.toString("latin1").split(MARK);
  return kept.flatMap((one, at) => [Buffer.from(one, "latin1"), ...cuts.slice(at, at + 1)]);
}

/** Whether the full body can still be rebuilt. False if an edit has deleted the placeholder of a removed part. */
export function isWhole({ text, cuts }: Outline): boolean {
  return cuts.length === 0 || text.toString("latin1").split(MARK).length === cuts.length + 1;
}

/** The byte ranges to remove from a large body. Undefined if it is neither JSON nor a form. */
function cutsOf(body: Buffer, contentType: string): readonly Cut[] | undefined {
  const [, boundary] = /^multipart\/.*boundary="?([^";]+)/i.exec(contentType) ?? [];
  if (boundary !== undefined) return cutsBetween(body, `\r\n--${boundary}`);
  if (/^\s*[[{]/.test(body.toString("latin1", 0, END_BYTES))) return cutsInJson(body);
  return /urlencoded/i.test(contentType) ? cutsBetween(body, "&") : undefined;
}

function cutsBetween(body: Buffer, separator: string): readonly Cut[] {
  const cuts: Cut[] = [];
  for (let from = 0; from < body.length; ) {
    const separatorAt = body.indexOf(separator, from + 1);
    const to = separatorAt === -1 ? body.length : separatorAt;
    cuts.push(...middleOf(body, from, to));
    from = to;
  }
  return cuts;
}

function cutsInJson(body: Buffer): readonly Cut[] {
  const cuts: Cut[] = [];
  /** For each open list or object: how many more members it may have. */
  const room: number[] = [];
  /** The range being removed now, which ends when the list or object at this depth closes. */
  let open: { readonly from: number; readonly depth: number } | undefined;
  for (let at = 0; at < body.length; at += 1) {
    const byte = body[at] as number;
    if (byte === QUOTE) {
      const from = at;
      for (at += 1; at < body.length && body[at] !== QUOTE; at += 1) if (body[at] === BACKSLASH) at += 1;
      if (open === undefined && at - from > VALUE_BYTES_MAX) cuts.push(...middleOf(body, from, at));
    } else if (byte === COMMA && open === undefined && room.length > 0) {
      room.push((room.pop() ?? 0) - 1);
      if (room.at(-1) === 0) open = { from: at, depth: room.length };
    } else if (OPENING.includes(byte)) room.push(byte === OPENING[0] ? MEMBERS_MAX.list : MEMBERS_MAX.object);
    else if (CLOSING.includes(byte)) {
      if (open?.depth === room.length) {
        cuts.push({ from: open.from, to: at, mark: MARKS.between });
        open = undefined;
      }
      room.pop();
    }
  }
  return cuts;
}

function middleOf(body: Buffer, from: number, to: number): readonly Cut[] {
  if (to - from <= VALUE_BYTES_MAX) return [];
  return [{ from: edgeFrom(body, from + END_BYTES), to: edgeFrom(body, to - 2 * END_BYTES), mark: MARKS.inValue }];
}

/** Finds a nearby offset at which a cut splits neither a UTF-8 character nor an escape sequence. */
function edgeFrom(body: Buffer, from: number): number {
  const near = body.toString("latin1", from, from + END_BYTES);
  const edge =
    /[^\\%]{5}(?=[^\x80-\xbf])|\\u[\da-c][\da-f]{3}(?=\\u[\da-c])|[^\\]\\["/bfnrt]|%[\da-f]{2}(?=%[^89ab])/i.exec(near);
  if (edge !== null) return from + edge.index + edge[0].length;
  let backslashes = 0;
  while (body[from - backslashes - 1] === BACKSLASH) backslashes += 1;
  return from - (backslashes % 2);
}

function without(body: Buffer, cuts: readonly Cut[]): Outline {
  const kept = cuts.flatMap(({ from, mark }, at) => [body.subarray(cuts[at - 1]?.to ?? 0, from), Buffer.from(mark)]);
  return {
    text: Buffer.concat([...kept, body.subarray(cuts.at(-1)?.to ?? 0)]),
    cuts: cuts.map(({ from, to }) => body.subarray(from, to)),
  };
}
