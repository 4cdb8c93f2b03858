/** The API of `${processor}` as a dependency: `POST /charges`, and the status query `GET /charges?key=…`. */
import { parseJson } from "../../../core/json.ts";
import { jsonReply } from "../../processor/processor-server.ts";
import { type Executed, type KeyLookup, NO_PRESET, newId, type Preset } from "../preset.ts";

export function processorPreset(): Preset {
  return {
    ...NO_PRESET,
    key: { header: "idempotency-key" },
    handlerFor({ method, path, query, headers }, text) {
      const route = `${method} ${path}`;
      if (route === "POST /charges")
        return { route, noun: "charge", execute: () => charge(text, headers["idempotency-key"] ?? null) };
      if (route === "GET /charges") return { route, noun: null, execute: (lookup) => statusOf(query, lookup) };
      return null;
    },
  };
}

function charge(text: string, key: unknown): Executed {
  const { reference, amount, currency } = Object(parseJson(text));
  const id = newId("ch");
  const made = { id, key, reference, amount: String(amount), currency: String(currency), status: "succeeded" };
  return { result: "executed", id, amount: `${amount} ${currency}`, reply: jsonReply(201, made) };
}

function statusOf(query: string, lookup: KeyLookup): Executed {
  const key = new URLSearchParams(query).get("key") ?? "";
  const first = lookup(key);
  if (first === undefined) return { result: "refused", reply: jsonReply(404, { error: "no charge of this key" }) };
  if (first === null) return { result: "refused", reply: jsonReply(409, { error: "a call is in flight" }) };
  const declined = jsonReply(200, { id: first.id, key, status: "declined" });
  return { result: "executed", reply: first.result === "declined" ? declined : { ...first.reply, status: 200 } };
}
