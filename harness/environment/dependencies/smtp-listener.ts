/** Speaks SMTP for a stand-in. It accepts any sender and any password, and delivers nothing. */
import type { Server } from "node:net";
import PostalMime from "postal-mime";
import { SMTPServer } from "smtp-server";
import { type Api, BODY_BYTES_MAX, type Reaction, tooLong, wholeBody } from "../processor/processor-server.ts";

/** RFC 5321 section 4.2.3. The library closes the connection after a 421. */
const CODES = { closing: 421, tryLater: 451, refused: 550, tooLarge: 552 } as const;

/** With `tls` it offers STARTTLS. It does not by default: many clients would take it, and then refuse its certificate. */
export function smtpServer(api: Api, tls?: { readonly key: string; readonly cert: string }): Server {
  const smtp = new SMTPServer({
    authOptional: true,
    allowInsecureAuth: true,
    ...(tls === undefined ? { disabledCommands: ["STARTTLS"] } : { key: tls.key, cert: tls.cert }),
    disableReverseLookup: true,
    size: BODY_BYTES_MAX,
    onAuth: ({ username }, _, done) => done(null, { user: username }),
    onData: (stream, { envelope }, done) => {
      wholeBody(stream)
        .then((message) => {
          if (message === null) throw Object.assign(tooLong(), { responseCode: CODES.tooLarge });
          return readable(
            message,
            envelope.rcptTo.map(({ address }) => address),
          );
        })
        .then((body) =>
          api({ method: "DATA", path: "", query: "", headers: {}, body, left: new AbortController().signal }),
        )
        .then((reaction) => done(errorOf(reaction)), done);
    },
  });
  // A replica that is killed resets its connection.
  smtp.on("error", () => undefined);
  return smtp.server;
}

/** Base64 and quoted-printable would hide the names in a message. Only `recipients` has those of Bcc. */
async function readable(message: Buffer, recipients: readonly string[]): Promise<Buffer> {
  const { headers, subject, text, html } = await PostalMime.parse(message);
  return Buffer.from([subject, ...recipients, ...headers.map(({ value }) => value), text, html].join("\n"));
}

function errorOf(reaction: Reaction): Error | null {
  const isLost = typeof reaction === "string" || reaction.isTruncated;
  if (!isLost && reaction.status < 400) return null;
  const isTemporary = !isLost && (reaction.status >= 500 || reaction.status === 429);
  const responseCode = isLost ? CODES.closing : isTemporary ? CODES.tryLater : CODES.refused;
  return Object.assign(new Error("Idemproof injected a fault"), { responseCode });
}
