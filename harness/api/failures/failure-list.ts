/** Reads `open.json` and `fixed.json`, and upgrades the entries of earlier releases. */
import { z } from "zod";

export interface OpenFailure {
  /** The id of its finding. */
  readonly finding: string;
  readonly violation: string;
  readonly invariant: string;
  readonly message: string;
  /** The report's first line. */
  readonly headline: string;
  /** Identifies the cause by its repair, or by its invariant and trigger. An invariant alone matches all its causes. */
  readonly cause: string;
  /** The folder with the copied evidence, beside the list. */
  readonly run: string;
}

const storedFailure = z.strictObject({
  finding: z.string().optional(),
  violation: z.string(),
  invariant: z.string(),
  message: z.string(),
  headline: z.string().optional(),
  cause: z.string().optional(),
  run: z.string(),
});

export function failuresIn(text: string): readonly OpenFailure[] {
  return z.array(storedFailure).parse(JSON.parse(text)).map(upgraded);
}

function upgraded(stored: z.output<typeof storedFailure>): OpenFailure {
  const { finding = stored.violation, headline = stored.message, cause = stored.invariant } = stored;
  return { ...stored, finding, headline, cause };
}
