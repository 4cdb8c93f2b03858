/** A target with one operation, as far as it is known. Each change of the request is tried as a target of its own. */
import { Failure } from "../../core/fail.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { Client, type Exchange, type Traffic } from "../client.ts";
import type { KeyPlace } from "../key-place.ts";
import { type Candidate, type Sample, type Written, writtenRequest } from "../sample.ts";
import type { Given } from "./proposal.ts";

export interface KeyForm {
  readonly placement: KeyPlace;
  readonly maxLength?: number;
}

/** A request that the service accepts. */
export interface Draft {
  readonly sample: Sample;
  readonly key: KeyForm;
  readonly first: Exchange;
  /** `more`: keys of the operation beside its request. */
  clientFor(sample: Sample, more?: Written): Client;
}

/** Throws a `usage` failure if no target file could say this. */
export function draftTarget(
  { name, place, caller }: Given,
  sample: Sample,
  key: KeyForm,
  more: Written = {},
): DescribedTarget {
  const written = {
    name,
    ...place,
    callers: { caller: { ...caller, ...(sample.setup && { setup: sample.setup }) } },
    operations: { request: { request: writtenRequest(sample), success: [200], ...more } },
    contract: { key },
  };
  return parseTarget(written, process.cwd(), (mistakes) => {
    const lines = mistakes.map(({ message }) => `  ${message}`);
    return new Failure("usage", `this does not describe a target:\n${lines.join("\n")}`);
  });
}

export const KEY_FORMS_MAX = 3;

/** A UUID, then one in quotes as the IETF draft writes it, then one without dashes. */
export function keyFormsAt(placement: KeyPlace): readonly KeyForm[] {
  const quoted = "header" in placement && !placement.quoted ? [{ placement: { ...placement, quoted: true } }] : [];
  return [{ placement }, ...quoted, { placement, maxLength: 32 }];
}

/** The first sample that the service accepts. Throws a `not-ready` failure with what the first one got. */
export async function acceptedDraft(
  traffic: Traffic,
  given: Given,
  { samples }: Candidate,
  keys: readonly KeyForm[],
): Promise<Draft> {
  const problems: string[] = [];
  for (const sample of samples) {
    let opened: Client | undefined;
    try {
      for (const key of keys) {
        const session = opened ?? (await Client.open(traffic, draftTarget(given, sample, key)));
        opened = session;
        const clientFor = (one: Sample, more?: Written): Client => session.for(draftTarget(given, one, key, more));
        const first = await clientFor(sample).send();
        if (first.isSuccess) return { sample, key, first, clientFor };
        problems.push(`it got ${first.shown}, expected a 2xx: ${adviceOn(first.answer.status)}`);
        if (![400, 422].includes(first.answer.status)) break;
      }
    } catch (error) {
      if (!(error instanceof Failure) || error.code === "target-lost") throw error;
      problems.push(error.message);
    }
  }
  throw new Failure("not-ready", problems[0] ?? "");
}

function adviceOn(status: number): string {
  if (status === 401 || status === 403) return "give credentials, such as --header 'authorization: Bearer …'";
  if (status === 404 || status === 405) return "give the method and the whole path with --request";
  return "give a valid request with --request and --body, and the place of its key with --key-header or --key-field";
}
