/** The texts that the terminal and Markdown forms of the matrix share. */
import type { Cell, Column } from "../../matrix/matrix.ts";

export type Marks = Readonly<Record<Cell["state"], string>>;

export function legendOf({ held, broken, limit, advice, inconclusive, unchecked }: Marks): string {
  return `${held} nothing found, ${broken} broken, ${limit} documented limit, ${advice} recommendation not followed, ${inconclusive} inconclusive, ${unchecked} not checked`;
}

export function versionsText({ versions }: Column): string {
  const named = Object.entries(versions).map(([name, version]) => `${name} ${version}`);
  return named.join(", ") || "its target file has no versions";
}
