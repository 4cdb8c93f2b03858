/**
 * Redis executes a command, a script, or a transaction, and the connection closes before its reply. Some clients, such as
 * ioredis, then connect again and send it once more by themselves.
 */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { atStatement } from "./at-statement.ts";

export const replyLost: Fault<StepOf<"reply-lost">> = {
  id: "reply-lost",

  inject: async ({ statement }, surroundings) =>
    statement === undefined ? { heal: healedBy() } : atStatement("reply-lost", statement, surroundings),
};
