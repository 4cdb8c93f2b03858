/** Sends one attempt that belongs to no scenario: as a request to its replica, or as a message through the broker. */

import { Failure } from "../../../core/fail.ts";
import type { BurstRequest } from "../../../http/burst/burst.ts";
import { outcomeOf, sendOnce } from "../../../http/burst/send-once.ts";
import type { HttpRequest, Outcome } from "../../../model/target/operation.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import { meterOf } from "../remote/meter.ts";
import { meteredAttempt } from "../remote/metered-burst.ts";
import type { Stage } from "../stage.ts";
import type { StageParts } from "../stage-parts.ts";
import { expectCalls } from "./call-owners.ts";

type Sender = Pick<Stage, "running" | "target" | "signal" | "timeoutMs" | "sessions">;

export async function sendAttempt(sender: StageParts, built: BuiltAttempt): Promise<Outcome> {
  const land = expectCalls(sender, built);
  const { follower } = sender.sessions;
  const meter = meterOf(sender.target);
  const once = async () => sender.refusals.marked(await send(sender, built));
  const paced = meter ? () => meteredAttempt(sender, meter, built.attempt, once) : once;
  const outcome = await (follower?.around(built, paced) ?? paced());
  land?.(outcome);
  return outcome;
}

function send(
  { running, signal, timeoutMs, sessions }: Sender,
  { attempt, request, isMessage }: BuiltAttempt,
): Promise<Outcome> {
  if (isMessage) {
    const options = { barrier: "none", timeoutMs } as const;
    return outcomeOf(
      brokerOf(running).exchange(request, attempt.replica, options, () => () => undefined),
      signal,
    );
  }
  const url = running.urls[attempt.replica];
  if (url === undefined) throw new Failure("usage", "the service has no URL");
  return sessions.send(attempt.caller, url, request, { timeoutMs, signal }, sendOnce);
}

/** Where the attempt is sent, for error messages. */
export function placeOf({ running }: Sender, { attempt, request, isMessage }: BuiltAttempt): string {
  return isMessage ? `the queue ${request.path}` : (running.urls[attempt.replica]?.origin ?? "");
}

export function brokerOf({ broker }: Stage["running"]): NonNullable<Stage["running"]["broker"]> {
  if (broker === null) throw new Failure("usage", "the service takes messages from a queue, and has no ${amqp}");
  return broker;
}

/** Returns the option that makes `burst` run a shell command instead of sending an HTTP request. */
export function commandWay(
  { commands }: Stage["running"],
  { path }: HttpRequest,
  replica: number,
): Pick<BurstRequest, "open"> {
  if (commands === undefined) throw new Failure("usage", "the service has a command, and no `start`");
  return { open: ({ timeoutMs }) => commands.exchange(path, replica, timeoutMs) };
}
