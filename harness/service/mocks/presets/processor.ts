/** The preset of the built-in payment processor mock: `POST /charges`, and the status query `GET /charges?key=…`. */
import { parseJson } from "../../../core/json.ts";
import { jsonReply } from "../../processor/processor-server.ts";
import { type Executed, type KeyLookup, NO_PRESET, newId, type Preset } from "../preset.ts";

type Asked = Partial<Record<"reference" | "amount" | "currency", unknown>>;

/** With `needsMarker`, each charge's `reference` must be the unique id (marker) that Idemproof gave the operation. */
export function processorPreset({ needsMarker = false } = {}): Preset {
  return {
    ...NO_PRESET,
    key: { header: "idempotency-key" },
    handlerFor({ method, path, query, headers }, text) {
      const route = `${method} ${path}`;
      if (route === "POST /charges") {
        const asked: Asked = Object(parseJson(text));
        const key = headers["idempotency-key"] ?? null;
        const [execute, decline] = [() => charge(asked, key, "executed"), () => charge(asked, key, "declined")];
        return { route, noun: "charge", execute, decline, ...(needsMarker && { marker: markerOf(asked) }) };
      }
      if (route === "GET /charges") return { route, noun: null, execute: (lookup) => statusOf(query, lookup) };
      return null;
    },
  };
}

function markerOf({ reference }: Asked): string {
  if (typeof reference !== "string" || reference === "") throw new Error("a charge has a reference");
  return reference;
}

/** Creates a charge. The amount stays a string, because rounding here would hide a rounding error in the service. */
function charge({ reference, amount, currency }: Asked, key: unknown, result: "executed" | "declined"): Executed {
  const [code, status] = result === "executed" ? [201, "succeeded"] : [402, "declined"];
  const id = newId("ch");
  const made = { id, key, reference, amount: String(amount), currency: String(currency), status };
  return { result, id, amount: `${amount} ${currency}`, reply: jsonReply(code, made) };
}

function statusOf(query: string, lookup: KeyLookup): Executed {
  const key = new URLSearchParams(query).get("key") ?? "";
  const first = lookup(key);
  if (first === undefined) return { result: "refused", reply: jsonReply(404, { error: "no charge of this key" }) };
  if (first === null) return { result: "refused", reply: jsonReply(409, { error: "a call is in flight" }) };
  return { result: "executed", reply: { ...first.reply, status: 200 } };
}
