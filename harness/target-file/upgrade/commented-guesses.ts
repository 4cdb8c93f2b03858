/** Earlier releases of `init` marked the key that they guessed for a mock only with a comment. This reads that mark. */

import { isDeepStrictEqual } from "node:util";
import { isMap } from "../../core/json.ts";
import { GUESSED_KEY } from "../../model/target/target-dependencies.ts";
import { mapIn } from "../file-value.ts";
import { withDottedKeys } from "../schema/dotted-keys.ts";
import type { YamlSource } from "../text/yaml-source.ts";

const MARK = /^\s*# a guess\. If the provider ignores that header/;

/** Returns the value of the file, with `keyConfirmed: false` for each such key that the user has not changed. */
export function withCommentedGuesses(source: YamlSource, text: string): unknown {
  const { value } = source;
  const [lines, settings] = [text.split(/\r\n?|\n/), withDottedKeys(value)];
  const guessed = Object.keys(mapIn(value, ["dependencies"])).filter((name) => {
    const { key, keyConfirmed } = mapIn(settings, ["dependencies", name]);
    const above = lines[source.positionOf(["dependencies", name, "key"], true).line - 2] ?? "";
    return keyConfirmed === undefined && isDeepStrictEqual(key, GUESSED_KEY) && MARK.test(above);
  });
  if (guessed.length === 0 || !isMap(value)) return value;
  const marked = guessed.map((name) => [name, { ...mapIn(value, ["dependencies", name]), keyConfirmed: false }]);
  return { ...value, dependencies: { ...mapIn(value, ["dependencies"]), ...Object.fromEntries(marked) } };
}
