/**
 * Converts a request and the steps that it depends on into a `Sample`. Shared steps go into the caller's `setup`, and
 * the others into the operation's `setup`.
 */

import { namesIn } from "../../core/placeholder.ts";
import { nameOf } from "../../http/actions/request/routes.ts";
import { ranked, type Sample, type Written, writtenRequest } from "../../http/samples/sample.ts";
import type { Link, Linked, Step } from "../../journeys/recordings/linking/step.ts";
import { withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import type { RecordedCaller } from "./caller.ts";
import { marksIn } from "./chain.ts";
import type { Roles } from "./roles.ts";

export class ChainWriter {
  readonly #roles: Roles;
  readonly #caller: RecordedCaller;
  /**
   * The links of all operations. Each operation must write a shared step identically, with every value that any of them
   * takes from it.
   */
  readonly #used: readonly Link[];
  readonly #names = new Map<Step, string>();

  /** `all` lists every request that goes into the target file. */
  constructor(roles: Roles, caller: RecordedCaller, all: readonly Linked[]) {
    this.#roles = roles;
    this.#caller = caller;
    this.#used = this.#linksOf(all);
  }

  sampleOf(operation: Linked, chain: readonly Step[]): Sample {
    const { seed, login } = this.#caller;
    const used = this.#linksOf([operation, ...chain]);
    const steps = chain.filter(
      (step) => !seed?.steps.includes(step) && (step !== login || used.some((link) => link.step === step)),
    );
    const marks = marksIn(steps, this.#roles);
    const requestOf = (request: Sample): Sample => withTexts(this.#withoutCaller(request), marks);
    const setupOf = (isShared: boolean): Written | undefined => {
      const own = steps.filter((step) => this.#roles.get(step)?.isShared === isShared);
      const links = isShared ? this.#used : ranked(used, ({ name }) => Number(!operation.request.path.includes(name)));
      const entries = own.map((step) =>
        this.#entryOf(step, requestOf(this.#roles.get(step)?.funded ?? step.request), links),
      );
      return own.length === 0 ? undefined : Object.fromEntries(entries);
    };
    const [setup, ownSetup] = [setupOf(true), setupOf(false)];
    return { ...requestOf(operation.request), ...(setup && { setup }), ...(ownSetup && { ownSetup }) };
  }

  #entryOf(step: Step, request: Sample, links: readonly Link[]): readonly [string, Written] {
    const [first, ...others] = links.filter((link) => link.step === step);
    const name = first?.name ?? this.#names.get(step) ?? step.names.unique(nameOf(request));
    if (first === undefined) this.#names.set(step, name);
    const more = Object.fromEntries(others.map((link) => [link.name, link.source]));
    // Does not follow a redirect, because the replay did not either.
    const follow = step.reply.status >= 300 && first?.source.header === undefined && { follow: false };
    return [
      name,
      { request: writtenRequest(request), ...first?.source, ...(others.length > 0 && { more }), ...follow },
    ];
  }

  #linksOf(requests: readonly Linked[]): readonly Link[] {
    const used = requests.flatMap(({ request, links }) => {
      const names = namesIn(JSON.stringify(this.#withoutCaller(request)));
      return links.filter(({ name }) => names.includes(name));
    });
    return [...new Set(used)];
  }

  #withoutCaller(request: Sample): Sample {
    const own = Object.entries(request.headers).filter(([name, value]) => this.#caller.headers[name] !== value);
    return { ...request, headers: Object.fromEntries(own) };
  }
}
