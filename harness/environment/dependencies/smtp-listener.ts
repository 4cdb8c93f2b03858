/** Speaks SMTP for a mock. It accepts any sender and any password, and delivers nothing. */
import type { Server } from "node:net";
import PostalMime from "postal-mime";
import { SMTPServer } from "smtp-server";
import {
  type Api,
  BODY_BYTES_MAX,
  type Incoming,
  type Reply,
  tooLong,
  wholeBody,
} from "../processor/processor-server.ts";

/** RFC 5321 section 4.2.3. */
const CODES = { tryLater: 451, refused: 550, tooLarge: 552 } as const;
/** A mail library makes these anew when it sends the same mail again. `content-type` has the boundary of the parts. */
const NEW_IN_EACH_COPY = ["date", "message-id", "content-type", "dkim-signature"];

/** The library greets after 100 ms, to catch spammers. A job would then need minutes for the mails of one run. */
class PromptServer extends SMTPServer {
  override connect(...given: Parameters<SMTPServer["connect"]>): void {
    super.connect(...given);
    const connection = [...this.connections].at(-1);
    if (connection === undefined) return;
    connection.connectionReady();
    connection.connectionReady = () => undefined;
  }
}

/** With `tls` it offers STARTTLS. It does not by default: many clients would take it, and then refuse its certificate. */
export function smtpServer(api: Api, tls?: { readonly key: string; readonly cert: string }): Server {
  const smtp = new PromptServer({
    authOptional: true,
    allowInsecureAuth: true,
    ...(tls === undefined ? { disabledCommands: ["STARTTLS"] } : { key: tls.key, cert: tls.cert }),
    disableReverseLookup: true,
    size: BODY_BYTES_MAX,
    onAuth: ({ username }, _, done) => done(null, { user: username }),
    onData: (stream, { id, envelope }, done) => {
      wholeBody(stream)
        .then((message) => {
          if (message === null) throw Object.assign(tooLong(), { responseCode: CODES.tooLarge });
          return readable(
            message,
            envelope.rcptTo.map(({ address }) => address),
          );
        })
        .then((mail) => api({ method: "DATA", path: "", query: "", ...mail, left: new AbortController().signal }))
        .then((reaction) => {
          if (typeof reaction !== "string" && !reaction.isTruncated) return done(errorOf(reaction));
          // Even a 421 would tell the client that the mail was not accepted.
          for (const connection of smtp.connections) if (connection.id === id) connection.close();
        }, done);
    },
  });
  // A replica that is killed resets its connection.
  smtp.on("error", () => undefined);
  return smtp.server;
}

/** Base64 and quoted-printable would hide the names in a message. Only `recipients` has those of Bcc. */
async function readable(message: Buffer, recipients: readonly string[]): Promise<Pick<Incoming, "headers" | "body">> {
  const { headers, subject, text, html, messageId, attachments } = await PostalMime.parse(message);
  const values = headers.flatMap(({ key, value }) => (NEW_IN_EACH_COPY.includes(key) ? [] : value));
  const files = attachments.map(({ filename, content }) => `${filename} ${Buffer.byteLength(content)}`);
  const body = Buffer.from([subject, ...recipients, ...values, text, html, ...files].join("\n"));
  // The id may name the operation.
  return { headers: { "message-id": messageId }, body };
}

function errorOf({ status }: Reply): Error | null {
  if (status < 400) return null;
  const responseCode = status >= 500 || status === 429 ? CODES.tryLater : CODES.refused;
  return Object.assign(new Error("Idemproof injected a fault"), { responseCode });
}
