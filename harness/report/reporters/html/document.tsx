/**
 * The HTML document around every page: its style, its script, and a Content Security Policy that allows nothing else.
 */
import { createHash } from "node:crypto";
import type { VNode } from "preact";
import { renderToString } from "preact-render-to-string";
import { SCRIPT } from "./script.ts";
import { STYLE } from "./style.ts";

export function documentOf(title: string, content: VNode, moreStyle = ""): string {
  const style = STYLE + moreStyle;
  const page = (
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta http-equiv="Content-Security-Policy" content={policyOf(style)} />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>{`${title} · Idemproof`}</title>
        <style dangerouslySetInnerHTML={{ __html: style }} />
      </head>
      <body>
        {content}
        <script dangerouslySetInnerHTML={{ __html: SCRIPT }} />
      </body>
    </html>
  );
  return `<!doctype html>\n${withCode(renderToString(page))}\n`;
}

/** Splits HTML into elements whose content must not change, tags, and the text between tags. */
const PARTS = /<(pre|code|samp|style|script|svg|title)\b.*?<\/\1>|<(?:[^>"]|"[^"]*")*>|[^<]+/gs;

/** Converts backticks in messages to `<code>` elements. The text is already escaped. */
function withCode(html: string): string {
  return html.replace(PARTS, (part) => (part.startsWith("<") ? part : part.replace(/`([^`\n]+)`/g, "<code>$1</code>")));
}

/** Only our own style and script are allowed, by their hashes. Nothing can be loaded or sent. */
function policyOf(style: string): string {
  return [
    "default-src 'none'",
    `style-src '${hashOf(style)}'`,
    `script-src '${hashOf(SCRIPT)}'`,
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
}

function hashOf(text: string): string {
  return `sha256-${createHash("sha256").update(text).digest("base64")}`;
}
