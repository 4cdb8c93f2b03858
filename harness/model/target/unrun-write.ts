/** A newly added block of code that may write data, and that never ran during `run --since`. */
import { z } from "zod";

export const unrunWriteSchema = z.strictObject({
  name: z.string().describe("The file, the function, and the condition. It has no line, so it survives other edits"),
  file: z.string(),
  line: z.int(),
  calls: z.string().describe("What the block calls"),
  isAssignment: z.literal(true).optional().describe("`calls` is a field of a model, which the block sets"),
  effect: z.string().describe("What that does, such as `writes wallets`"),
  within: z.string().optional().describe("Its function, or the route that its handler declares"),
  condition: z.string().optional().describe("The branches that lead to it, such as `if (body.giftWrap)`"),
  nearestRequest: z.string().optional().describe("The request of the test that ran its function, or the nearest code"),
  routes: z.array(z.string()).optional().describe("The routes that lead to it, if no test sends them"),
  isAccepted: z.literal(true).optional().describe("The target file accepts it, so it raises no question"),
});

export type UnrunWrite = z.output<typeof unrunWriteSchema>;

/** Returns the line that the user can add to the target file to accept an untested block. */
export function acceptingLine({ name }: UnrunWrite): string {
  const key = `untestedCode.${name}`;
  return `${/: |:$| #|[^ -~]/.test(key) ? JSON.stringify(key) : key}: accepted`;
}

/**
 * Whether the user has accepted the untested code block `name`. `names` are the accepted entries. The entry of a file
 * or a function, such as `src/orders.js > ship`, accepts every block in it.
 */
export function accepts(names: readonly string[], name: string): boolean {
  return names.some((one) => `${name} > `.startsWith(`${one.trim()} > `));
}
