/**
 * Remembers the objects in the Stripe events that a target file sends. Stripe sends an event after the object has
 * changed, so the mock must return that state when the service fetches the object.
 */
import { parseJson, valueAt } from "../../core/json.ts";
import { jsonReply } from "../processor/processor-server.ts";
import { routeOf } from "./declared-routes.ts";
import type { Executed, Handler, Preset } from "./preset.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The object fields that each event type implies, so that a target file need not list them. */
const IMPLIED: Readonly<Record<string, Fields>> = {
  "payment_intent.succeeded": { status: "succeeded" },
  "payment_intent.processing": { status: "processing" },
  "payment_intent.canceled": { status: "canceled" },
  "payment_intent.payment_failed": { status: "requires_payment_method" },
  "charge.succeeded": { status: "succeeded", paid: true },
  "checkout.session.completed": { status: "complete", payment_status: "paid" },
  "checkout.session.async_payment_succeeded": { status: "complete", payment_status: "paid" },
  "checkout.session.expired": { status: "expired" },
  "invoice.paid": { status: "paid" },
  "invoice.payment_succeeded": { status: "paid" },
  "customer.subscription.deleted": { status: "canceled" },
};

/** Limit for stored objects, because a long load announces too many to keep. The oldest are dropped. */
const OBJECTS_MAX = 100_000;

export class AnnouncedObjects {
  #byId = new Map<string, Fields>();

  /** Stores the object in a delivery's body. Anything other than a Stripe event is ignored. */
  add(body: string): void {
    const event = parseJson(body);
    const [type, object] = [valueAt(event, "/type"), valueAt(event, "/data/object")];
    const id = valueAt(object, "/id");
    if (typeof type !== "string" || typeof id !== "string") return;
    const kind = type.replace(/^customer\.(?=.*\.)|\.[^.]*$/g, "");
    this.#byId.set(id, { object: kind, ...this.#byId.get(id), ...IMPLIED[type], ...(object as Fields) });
    const [oldest = ""] = this.#byId.keys();
    if (this.#byId.size > OBJECTS_MAX) this.#byId.delete(oldest);
  }

  save(): ReadonlyMap<string, Fields> {
    return new Map(this.#byId);
  }

  restore(saved: ReadonlyMap<string, Fields>): void {
    this.#byId = new Map(saved);
  }

  /** Wraps a mock's preset, so that a retrieved object includes the fields from its events. */
  over(preset: Preset): Preset {
    if (this.#byId.size === 0) return preset;
    const handlerFor: Preset["handlerFor"] = (request, text) => {
      const own = preset.handlerFor(request, text);
      const fields = request.method === "GET" ? this.#byId.get(request.path.replace(/.*\//, "")) : undefined;
      if (fields === undefined) return own;
      const execute: Handler["execute"] = async (lookup): Promise<Executed> => {
        const { reply } = (await own?.execute(lookup)) ?? {};
        const known = (reply?.status === 200 ? parseJson(String(reply.body)) : {}) as Fields;
        // Do not replace an expanded object with its id.
        const changed = Object.entries(fields).filter(([name, value]) => valueAt(known[name], "/id") !== value);
        return { result: "executed", reply: jsonReply(200, { ...known, ...Object.fromEntries(changed) }) };
      };
      return { route: routeOf(request), noun: null, ...own, execute };
    };
    return { ...preset, handlerFor };
  }
}
