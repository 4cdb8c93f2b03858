/** The operators that change what a client is told, and leave the work as it is. */
import { type Change, matchesIn, type Operator, quoted, replaced, stringsOf, textOf, wholeOf } from "./source.ts";

const LOST: Readonly<Record<string, string>> = { status: "200", body: "'{}'", answer: "'{}'", response: "'{}'" };

/** The lookup of a key reads a constant in place of the stored status or body. */
export const withLossyReplay: Operator = (source) =>
  stringsOf(source)
    .flatMap((text) =>
      matchesIn(source, text, /(?<=select fingerprint, [\w, ]*)\b(status|body|answer|response)\b(?=[\w, ]* from )/g),
    )
    .map((match): Change => {
      const [column = ""] = match.groups;
      return {
        does: `replays ${LOST[column]} in place of the stored ${column}`,
        edits: [replaced(match, `${LOST[column]} as ${column}`)],
      };
    });

/** The refusal of a used key goes through the statement that stores the response. JavaScript only. */
export const withStoredRefusal: Operator = (source) => {
  const [save] = matchesIn(source, wholeOf(source), /await [\w.]+\(.update \w+ set status = .*\bbody\b.*;/g);
  if (save === undefined) return [];
  return matchesIn(source, { from: 0, to: save.from }, /(?<=if \(.*fingerprint.*\) )return (.*);/g).map(
    (match): Change => ({
      does: `stores the refusal ${quoted(source, match)} as the response of its key`,
      edits: [
        replaced(
          match,
          `{ const { status, body } = ${match.groups[0]}; ${textOf(source, save)} return { status, body }; }`,
        ),
      ],
    }),
  );
};

/** An error, after which the work may exist, gets the status of a declined payment. */
export const withErrorAsDecline: Operator = (source) =>
  matchesIn(source, wholeOf(source), /\b500(?=, "[^"]*again")|(?<=again", )500\b/g).map(
    (match): Change => ({
      does: "responds with 402 in place of 500",
      edits: [replaced(match, "402")],
    }),
  );
