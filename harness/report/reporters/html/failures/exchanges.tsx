/** Each request beside the others, with its response. What differs between two responses is marked. */
import type { VNode } from "preact";
import { orElse } from "../../../../core/or-else.ts";
import type { Excerpt, ExcerptRequest } from "../../../failures/excerpt.ts";
import { anchorOf } from "../anchor.ts";
import { responseDetail, responseText } from "../words.ts";

export function Exchanges({ excerpt: { requests } }: { excerpt: Excerpt }): VNode {
  const [first] = requests;
  return (
    <div class="two">
      {requests.map((request) => {
        const other = request === first ? requests[1] : first;
        return (
          <article key={request.id} id={anchorOf(request.id)}>
            <h3>{`Request ${request.label}`}</h3>
            <p class="soft">{`${request.id}${placeText(request)}`}</p>
            <pre class="code">{requestText(request)}</pre>
            <p class="soft">{responseDetail(request)}</p>
            <Response request={request} other={other} />
          </article>
        );
      })}
    </div>
  );
}

/**
 * `lines` is empty if the history is very long or came from a pipe. It is then not read again for line numbers and
 * headers.
 */
function placeText({ lines = [] }: ExcerptRequest): string {
  if (lines.length === 0) return ". Some headers of its response are left out, see history.ndjson";
  return `, ${lines.length === 1 ? "line" : "lines"} ${lines.join(" and ")} of history.ndjson`;
}

function requestText({ method, path, headers, body }: ExcerptRequest): string {
  return [`${method} ${path}`, ...headerLines(headers), "", body].join("\n");
}

function headerLines(headers: ExcerptRequest["headers"]): readonly string[] {
  return Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
}

function Response({ request, other }: { request: ExcerptRequest; other: ExcerptRequest | undefined }): VNode {
  // Highlights differing lines only if the statuses are equal. Otherwise nearly every line would differ.
  const isAlike = other?.answer.status === request.answer.status;
  const others = new Set(isAlike && other !== undefined ? linesOf(other) : linesOf(request));
  const Status = isAlike || other === undefined ? "span" : "mark";
  return (
    <pre class="code">
      <Status>{responseText(request)}</Status>
      {"\n"}
      {linesOf(request).map((line, index) => {
        const Line = others.has(line) ? "span" : "mark";
        return <Line key={index}>{`${line}\n`}</Line>;
      })}
    </pre>
  );
}

function linesOf({ answer: { headers, body } }: ExcerptRequest): readonly string[] {
  return [...headerLines(headers), "", ...indented(body).split("\n")];
}

function indented(body: string): string {
  return orElse(() => JSON.stringify(JSON.parse(body), null, 2), body);
}
