/**
 * Stripe's errors. Stripe stores the response for a key once it has begun to execute the call
 * (https://docs.stripe.com/error-low-level).
 */

type Fields = Readonly<Record<string, unknown>>;

export class StripeError extends Error {
  readonly status: number;
  /** The `error` of the response. */
  readonly fields: Fields;
  /** False if the parameters were refused before execution, so that the key stays unused. */
  readonly keepsKey: boolean;

  constructor(status: number, message: string, fields: Fields, keepsKey: boolean) {
    super(message);
    this.status = status;
    this.fields = { type: "invalid_request_error", ...fields, message };
    this.keepsKey = keepsKey;
  }
}

export function invalid(param: string, message: string, code?: string): StripeError {
  return new StripeError(400, message, { code, param }, false);
}

export function missing(param: string): StripeError {
  return invalid(param, `Missing required param: ${param}.`, "parameter_missing");
}

/** The 400 error for a call that the object's current state does not allow. */
export function refused(message: string, code?: string, more: Fields = {}): StripeError {
  return new StripeError(400, message, { code, ...more }, true);
}

export function notFound(kind: string, id: string, hint = ""): StripeError {
  return new StripeError(404, `No such ${kind}: '${id}'${hint}`, { code: "resource_missing", param: "id" }, true);
}
