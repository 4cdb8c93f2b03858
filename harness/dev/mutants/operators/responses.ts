/** Mutation operators that change a response, but not the effects of the request. */
import { type Change, matchesIn, type Operator, quoted, replaced, stringsOf, textOf, wholeOf } from "./source.ts";

const LOST: Readonly<Record<string, string>> = { status: "200", body: "'{}'", answer: "'{}'", response: "'{}'" };

/** Corrupts replays: the query that looks up a key returns a constant instead of the stored status or body. */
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

/** Makes the error for a reused key with another payload overwrite the key's stored response. JavaScript only. */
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

/** Replaces status 500 with 402 (payment declined), although the failed request may have taken effect. */
export const withErrorAsDecline: Operator = (source) =>
  matchesIn(source, wholeOf(source), /\b500(?=, "[^"]*again")|(?<=again", )500\b/g).map(
    (match): Change => ({
      does: "responds with 402 in place of 500",
      edits: [replaced(match, "402")],
    }),
  );
