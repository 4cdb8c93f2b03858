/** In a run, a customer pays after each request of a `setup`, and Stripe's events arrive. In a load, neither happens. */
import { Failure } from "../core/fail.ts";
import { webhooksOf } from "../model/target/target-dependencies.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";

/** The failure with this cause, if the service has refused an operation that may need a payment. Otherwise null. */
export function withoutCustomer({ target: { file }, operations }: OperationMix, error: unknown): Failure | null {
  if (!(error instanceof Failure) || webhooksOf(file).length === 0) return null;
  const [found = "", name = ""] = /^.*?: a plain (\S+) by .* got 4\d\d .*, expected [^;]*/.exec(error.message) ?? [];
  if (file.operations[name]?.setup === undefined) return null;
  const others = operations.flatMap((one) => (one.name === name ? [] : one.name));
  const fix = others.length > 0 ? `leave it out with --operation ${others.join(",")}` : "choose another --operation";
  const cause = `In a load, no customer pays after the \`setup\`, and Stripe sends no events. If ${name} needs a payment, ${fix}. \`idemproof run\` tests it`;
  return new Failure("not-ready", `${found}\n${cause}`, { cause: error });
}
