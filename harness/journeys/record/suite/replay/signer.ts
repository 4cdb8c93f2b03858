/** Tests often sign with their own key, and signatures expire. Only a replay shows which signature the service accepts. */
import { isDeepStrictEqual } from "node:util";
import type { SuiteLinker } from "../../../../model/run/suite-requests.ts";
import type { Target } from "../../../../model/target/target.ts";
import type { NamedRequest } from "../harvest.ts";
import type { Accepted } from "./service-client.ts";
import { signedAgain } from "./signed-again.ts";
import { replacedSecretsOf, secretTextsOf, signingKeysOf } from "./signing-keys.ts";

export class Signer {
  readonly #target: Target;
  readonly #linker: SuiteLinker;
  readonly #keys: readonly string[];
  readonly #secrets: ReadonlyMap<string, string>;
  #texts: readonly string[] | undefined;
  /** The key with which the service has accepted a token. The other keys are then no longer tried. */
  #known: string | undefined;

  constructor(target: Target, linker: SuiteLinker) {
    this.#target = target;
    this.#linker = linker;
    this.#secrets = replacedSecretsOf(target);
    this.#keys = signingKeysOf(target, this.#secrets);
  }

  /** Sends signed versions of the request until one is accepted. `original`: the request as its test sent it. */
  async tryEach<Request extends NamedRequest>(
    request: Request,
    original: NamedRequest,
    send: (signed: Request) => Promise<Accepted | string>,
  ): Promise<Accepted | string> {
    const texts = () => (this.#texts ??= secretTextsOf(this.#target));
    const webhooks = this.#linker.signedCopies(request, original, texts, this.#target.file.start?.env ?? {});
    // A new signature comes first, because an old one may expire during the trials.
    for (const webhook of webhooks ?? []) {
      const result = await send({ ...request, ...webhook });
      if (typeof result !== "string") return result;
    }
    const replaced = withSecrets(request, this.#secrets);
    let result = await this.#tryKeys(request, send);
    if (typeof result === "string" && !isDeepStrictEqual(replaced, request))
      result = await this.#tryKeys(replaced, send);
    if (typeof result !== "string" || webhooks === undefined) return result;
    const seconds = Math.round((Date.now() - request.atMs) / 1000);
    return `${result}. Its signature is ${seconds} s old, and no new signature was accepted: give the service its webhook secret in start.env`;
  }

  /** Signs the request's tokens with the key that the service has accepted, if it has needed one. */
  withKnownKey<Request extends NamedRequest>(request: Request): Request {
    return this.#known === undefined ? request : signedAgain(request, this.#known);
  }

  async #tryKeys<Request extends NamedRequest>(
    request: Request,
    send: (signed: Request) => Promise<Accepted | string>,
  ): Promise<Accepted | string> {
    let reason: string | undefined;
    for (const key of this.#known === undefined ? [undefined, ...this.#keys] : [this.#known, undefined]) {
      const signed = key === undefined ? request : signedAgain(request, key);
      if (key !== undefined && isDeepStrictEqual(signed, request)) continue;
      const result = await send(signed);
      if (typeof result !== "string") {
        this.#known ??= key;
        return result;
      }
      reason ??= result;
    }
    return reason ?? "";
  }
}

/** Replaces an API key or a password of the tests with that of the service, in the headers and in a JSON body. */
function withSecrets<Request extends NamedRequest>(request: Request, secrets: ReadonlyMap<string, string>): Request {
  const headers = request.headers.map(([name, text]) => [name, text.replace(/\S+$/, (one) => secrets.get(one) ?? one)]);
  let body = Buffer.from(request.body, "base64").toString("latin1");
  for (const [tested, real] of secrets) body = body.replaceAll(JSON.stringify(tested), () => JSON.stringify(real));
  return { ...request, headers, body: Buffer.from(body, "latin1").toString("base64") };
}
