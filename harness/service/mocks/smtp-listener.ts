/** The SMTP server of the mail mock. It accepts any sender and password, and delivers nothing. */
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
/**
 * The headers to ignore, because a mail library regenerates them when it resends a mail. `content-type` contains the
 * multipart boundary.
 */
const NEW_IN_EACH_COPY = ["date", "message-id", "content-type", "dkim-signature"];

/** Greets at once. The library waits 100 ms to catch spammers, so a job would need minutes for the mails of one run. */
class PromptServer extends SMTPServer {
  override connect(...given: Parameters<SMTPServer["connect"]>): void {
    super.connect(...given);
    const connection = [...this.connections].at(-1);
    if (connection === undefined) return;
    connection.connectionReady();
    connection.connectionReady = () => undefined;
  }
}

/** Offers STARTTLS only with `tls`. Otherwise many clients would use it and then reject the certificate. */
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
          // Close without a reply, because even a 421 would tell the client that the mail was not accepted.
          for (const connection of smtp.connections) if (connection.id === id) connection.close();
        }, done);
    },
  });
  // Ignore errors, because a killed replica resets its connection.
  smtp.on("error", () => undefined);
  return smtp.server;
}

/**
 * Decodes a mail, because Base64 and quoted-printable would hide its ids. Bcc addresses appear only in `recipients`.
 */
async function readable(message: Buffer, recipients: readonly string[]): Promise<Pick<Incoming, "headers" | "body">> {
  const { headers, subject, text, html, messageId, attachments } = await PostalMime.parse(message);
  const values = headers.flatMap(({ key, value }) => (NEW_IN_EACH_COPY.includes(key) ? [] : value));
  const files = attachments.map(({ filename, content }) => `${filename} ${Buffer.byteLength(content)}`);
  const body = Buffer.from([subject, ...recipients, ...values, text, html, ...files].join("\n"));
  // Keep the message id, because it may identify the operation.
  return { headers: { "message-id": messageId }, body };
}

function errorOf({ status }: Reply): Error | null {
  if (status < 400) return null;
  const responseCode = status >= 500 || status === 429 ? CODES.tryLater : CODES.refused;
  return Object.assign(new Error("Idemproof injected a fault"), { responseCode });
}
