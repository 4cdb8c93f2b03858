/**
 * Finds the text that identifies a mismatch response. A service may use the same status for other refusals, such as a
 * lack of funds.
 */
import { fieldText } from "../../../core/field.ts";
import { parseJson } from "../../../core/json.ts";
import { leavesIn, nameAt } from "../../../http/samples/sample.ts";
import { matches, type ResponsePattern } from "../../../model/target/contract.ts";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import type { Responded } from "../../../model/target/operation.ts";
import type { Client, Exchange } from "../client.ts";
import { answered, type Observation, unseen } from "./observation.ts";
import { sendSettled } from "./settled.ts";

const SENTENCES = ["/detail/code", "/detail", "/error/message", "/message", "/title"];
/** Matches the whole of a body that is not JSON. */
export const PLAIN_TEXT = "^\\s*(.*?)\\s*$";
const SENTENCE_CHARACTERS_MAX = 160;
/** These statuses indicate a payload mismatch even if the response has no error code. */
const TELLING = [409, 422];

/**
 * `refused` is the exchange of a used key with another payload. A second such request shows which text is the same for
 * every key.
 */
export async function ofMismatch(client: Client, refused: Exchange, seen: string): Promise<Observation> {
  const { operation } = await sendSettled(client);
  const again = await client.send({ operation, payload: { kind: "other" } });
  const { body, form } = client.operation.request;
  const fields = leavesIn(typeof body === "string" ? body : JSON.stringify(body ?? form ?? {}));
  // A message that names a field is unusable, because it changes with the field that differs.
  const namesField = (text: string): boolean =>
    fields.some(({ pointer }) => text.toLowerCase().split(/\W+/).includes(nameAt(pointer).toLowerCase()));
  const pattern = patternsOf(refused.answer).find(
    (one) => matches(one, again.answer) && !namesField("value" in one ? String(one.value) : ""),
  );
  const plain = answered("mismatch", [refused], seen);
  if (pattern !== undefined) return { ...plain, value: [pattern] };
  if (TELLING.includes(refused.answer.status)) return plain;
  return { ...plain, ...unseen("mismatch", `${seen}, and nothing tells it from other refusals`) };
}

function patternsOf(response: Responded): readonly ResponsePattern[] {
  const { status, body } = response;
  const sentences = (parseJson(body.text) === undefined ? [PLAIN_TEXT] : SENTENCES).flatMap((pointer) => {
    const value = fieldText(body.text, pointer);
    const isTelling =
      value && value.length <= SENTENCE_CHARACTERS_MAX && /key|idempot|request.+(same|differ)/i.test(value);
    return isTelling ? { status, pointer, value } : [];
  });
  const code = errorCodeOf(response);
  // A general code such as `invalid_request` is unusable, because every refusal has it.
  const isGeneral =
    code !== null &&
    "value" in code &&
    /^(invalid|bad|validation)?.?(request)?.?(error|failed)?$/i.test(String(code.value));
  return [...(code === null || isGeneral ? [] : [code]), ...sentences];
}
