/**
 * Selects routes after a test file has changed. It selects each route to which the edited test code sends a request. If
 * that request writes a table, it also selects the routes that read the table later in the test.
 */

import type { CoveredRecording, CoveredRequest } from "../../model/target/selection.ts";
import type { ProjectCode } from "../project-code.ts";
import { matchingRequests } from "../reach/declared-requests.ts";
import { type Concern, inDoubt } from "../reach/evidence.ts";
import { Importers } from "../reach/importers.ts";
import { References } from "../reach/references.ts";
import { onlyLogs } from "../reach/roles.ts";
import { stringsIn } from "../reach/tables.ts";
import { hasWord, methodsAmong } from "../syntax/declared-routes.ts";
import { isCode } from "../syntax/languages.ts";
import { isRemoved, type Piece, piecesIn } from "../syntax/piece.ts";

const ANY_REQUEST = "any request of the test may differ";

export function concernsOfTest(
  file: string,
  tests: ReadonlySet<string>,
  code: ProjectCode,
  recording: CoveredRecording,
): readonly Concern[] {
  if (!isCode(file) || !code.isUnderstood(file)) return [inDoubt(file, ANY_REQUEST)];
  const references = new References(code, new Importers(code, [...tests].filter(isCode), () => true));
  return code.editsOf(file).map(({ piece, was }) => {
    const change = `${file}:${piece.line}`;
    const [open, sent] = [new Set([piece]), [...(was ? (sentBy(was, recording) ?? []) : [])]];
    for (const one of open) {
      const requests = sentBy(one, recording);
      sent.push(...(requests ?? []));
      const next = affectedBy(one, requests !== undefined, references);
      if (next === undefined) return inDoubt(change, ANY_REQUEST);
      for (const other of next) open.add(other);
    }
    return { change, requests: [...sent, ...sent.flatMap((one) => readersAfter(one, recording))] };
  });
}

/**
 * Lists the other test code that a change of `piece` may affect, such as the uses of a changed variable. Returns
 * undefined if that is unknown. `sends` says whether `piece` itself sends a request.
 */
function affectedBy(piece: Piece, sends: boolean, references: References): readonly Piece[] | undefined {
  const { kind, parent } = piece;
  if (kind === "definition" || kind === "import") {
    const users = references.usersOf(piece);
    const isHarmless =
      sends || (kind === "import" ? piece.names.length > 0 : piecesIn(piece).every(({ calls }) => calls.length === 0));
    // A definition such as `const user = await createUser()` may also write to the database. A change there may affect
    // any later code, and not only the code that uses `user`. Return undefined (unknown) for such a definition.
    return isHarmless || (!piece.awaits && (users.length > 0 || isRemoved(piece))) ? users : undefined;
  }
  if (kind === "statement" && (onlyChecks(piece) || (sends && !/Assign/.test(piece.code)))) return [];
  return parent && parent.kind !== "file" ? [parent] : undefined;
}

function onlyChecks(piece: Piece): boolean {
  const isCheck = (chain: readonly string[]): boolean =>
    chain[0] === "" || chain.some((word) => /^(assert|expect$|len$|json$)/.test(word));
  return (
    onlyLogs(piece) || (/assert|expect/i.test(piece.code) && piecesIn(piece).every(({ calls }) => calls.every(isCheck)))
  );
}

/**
 * Finds the recorded requests that this test code sends, by the URL paths in its strings. Returns undefined if the code
 * has no path, or if one of its paths matches no recorded request.
 */
function sentBy(piece: Piece, { requests }: CoveredRecording): readonly CoveredRequest[] | undefined {
  const strings = stringsIn(piece);
  const paths = strings
    .flatMap(
      (text) => /^(?:\{[^}]*\}|https?:\/\/[^/]+|[A-Z]+ )?(\/[^?\s]*)/.exec(text.replace(/\{[^}]*\}/g, "{}"))?.[1] ?? [],
    )
    .filter(hasWord);
  const methods = methodsAmong(strings);
  // Also match prefixes, because code such as `"/orders/" + id` contains only the start of a path.
  const sent = paths.map((path) =>
    matchingRequests({ methods: paths.length === 1 ? methods : [], paths: [path.replace(/\/$/, "/*")] }, requests),
  );
  return paths.length > 0 && sent.every((all) => all.length > 0) ? sent.flat() : undefined;
}

function readersAfter(request: CoveredRequest, { requests }: CoveredRecording): readonly CoveredRequest[] {
  return requests
    .slice(requests.indexOf(request) + 1)
    .filter(({ reads }) => reads.some((table) => request.writes.includes(table)));
}
