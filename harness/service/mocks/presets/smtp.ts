/**
 * A mail server. Each message is an effect, since SMTP has no idempotency keys. `smtp-listener.ts` speaks the protocol.
 */
import { jsonReply } from "../../processor/processor-server.ts";
import { NO_PRESET, newId, type Preset } from "../preset.ts";

export function smtpPreset(): Preset {
  return {
    ...NO_PRESET,
    // Close the connection instead of sending an error. An SMTP error means that the mail was not accepted, so a client
    // may resend it.
    reactions: { "fail-after": "close", "outage-after": "close" },
    handlerFor: () => ({
      route: "DATA",
      noun: "mail",
      execute: () => ({ result: "executed", id: newId("mail"), reply: jsonReply(200, {}) }),
    }),
  };
}
