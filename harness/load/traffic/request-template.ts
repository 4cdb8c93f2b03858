/**
 * The requests of a load differ only in their names: operation, reference, key, and id. So one request of each kind is
 * built in the usual way and becomes a template, with placeholders for the names. All other requests are filled in from
 * it, because building a request takes longer than sending it.
 */
import { GAPS } from "../../model/run/plain-attempt.ts";
import { filledPath } from "../../model/target/payload-format.ts";
import type { BuiltAttempt, OperationNames } from "../../service/sending/built-attempt.ts";
import type { LoadRequest } from "../sender/load-request.ts";

/** An attempt of a load. */
export interface LoadAttempt {
  readonly id: string;
  readonly replica: number;
  /** Null if the request has no key. */
  readonly key: string | null;
  readonly request: LoadRequest;
  /** The attempt as the history records it, in JSON. */
  readonly text: string;
  /** `text` with placeholders for the names, as in `TemplateEvent.attempt`. */
  readonly template: string;
  /** The value of `${number}`. Null if the request does not use it. */
  readonly number: string | null;
}

export class RequestTemplate {
  readonly #built: BuiltAttempt;
  readonly #path: TextTemplate;
  readonly #headers: string[];
  /** The headers with values that differ per operation, such as the key or the marker. */
  readonly #namedHeaders: readonly { readonly index: number; readonly value: TextTemplate }[];
  readonly #body: TextTemplate;
  readonly #text: TextTemplate;
  readonly #withGaps: string;
  /** Whether the request uses `${number}`. Most do not, which saves computing a hash. */
  readonly #hasNumber: boolean;

  /** `names` are the names that `built` contains. */
  constructor(built: BuiltAttempt, names: OperationNames) {
    const { attempt, request } = built;
    this.#hasNumber = JSON.stringify(request).includes(numberOf(names));
    const texts = textsOf(attempt.id, names, this.#hasNumber);
    this.#built = built;
    this.#path = new TextTemplate(request.path, texts);
    this.#headers = Object.entries(request.headers).flat();
    this.#namedHeaders = this.#headers
      .map((text, index) => ({ index, value: new TextTemplate(text, texts) }))
      .filter(({ value }) => value.hasNames);
    this.#body = new TextTemplate(request.body, texts);
    this.#text = new TextTemplate(JSON.stringify(attempt), texts);
    this.#withGaps = this.#text.fill([`"${GAPS.id}"`, `"${GAPS.operation}"`, GAPS.reference, GAPS.key, GAPS.number]);
  }

  fill(id: string, names: OperationNames): LoadAttempt {
    const { attempt, request, sign } = this.#built;
    const texts = textsOf(id, names, this.#hasNumber);
    const headers = this.#headers.slice();
    for (const { index, value } of this.#namedHeaders) headers[index] = value.fill(texts);
    const key = attempt.key === null ? null : names.uuid;
    const body = this.#body.fill(texts);
    // Signs each request again, because a signature covers the names and the time.
    if (sign !== undefined)
      for (const [name, value] of Object.entries(sign(key ?? "", body)))
        headers[headers.findIndex((text, index) => index % 2 === 0 && text === name) + 1] = value;
    return {
      id,
      replica: attempt.replica,
      key,
      request: { method: request.method, path: this.#path.fill(texts), headers, body },
      text: this.#text.fill(texts),
      template: this.#withGaps,
      number: texts[4] ?? null,
    };
  }
}

/**
 * The texts to replace. The id and the operation include their quotes, because they are short and could match inside
 * other text.
 */
function textsOf(id: string, names: OperationNames, hasNumber: boolean): readonly string[] {
  const texts = [`"${id}"`, `"${names.operation}"`, names.reference, names.uuid];
  return hasNumber ? [...texts, numberOf(names)] : texts;
}

function numberOf({ reference }: OperationNames): string {
  return filledPath("${number}", { operation: reference });
}

/** A text with placeholders for names. */
class TextTemplate {
  readonly #first: string;
  readonly #rest: readonly string[];
  /** For each entry of `#rest`: the index of the name to insert before it. */
  readonly #nameIndexes: readonly number[];

  constructor(text: string, names: readonly string[]) {
    let pieces = [{ nameIndex: 0, text }];
    for (const [nameIndex, name] of names.entries()) {
      pieces = pieces.flatMap((piece) =>
        piece.text
          .split(name)
          .map((part, index) => ({ nameIndex: index === 0 ? piece.nameIndex : nameIndex, text: part })),
      );
    }
    const [first, ...rest] = pieces;
    this.#first = first?.text ?? "";
    this.#rest = rest.map((piece) => piece.text);
    this.#nameIndexes = rest.map(({ nameIndex }) => nameIndex);
  }

  get hasNames(): boolean {
    return this.#rest.length > 0;
  }

  fill(names: readonly string[]): string {
    let filled = this.#first;
    for (let index = 0; index < this.#rest.length; index += 1) {
      filled += `${names[this.#nameIndexes[index] ?? 0]}${this.#rest[index]}`;
    }
    return filled;
  }
}
