/** Extracts the uploaded files from the body of a multipart form. */
import type { Upload } from "../../model/target/journeys.ts";

/** Returns undefined if the body is not a multipart form. Empty file inputs are skipped. */
export function uploadsIn(body: Buffer, contentType = ""): readonly Upload[] | undefined {
  const [, boundary] = /^multipart\/form-data.*boundary="?([^";]+)/i.exec(contentType) ?? [];
  if (boundary === undefined) return undefined;
  // Decode as Latin-1, which maps each byte to one character and so preserves binary content.
  const parts = body.toString("latin1").split(`--${boundary}`);
  return parts.flatMap((part) => {
    const [, bytes = "", content = ""] = /^\r\n(.*?)\r\n\r\n(.*)\r\n$/s.exec(part) ?? [];
    const head = Buffer.from(bytes, "latin1").toString();
    const [, name] = /\bfilename="([^"]+)"/i.exec(head) ?? [];
    const [, field = ""] = /\bname="([^"]*)"/i.exec(head) ?? [];
    const [, type = ""] = /^content-type: *(.*)/im.exec(head) ?? [];
    return name === undefined ? [] : { field, name, type, base64: Buffer.from(content, "latin1").toString("base64") };
  });
}
