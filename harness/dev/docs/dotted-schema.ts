/** Adds the keys with a path, such as `tables.count`, to the schema of a target file. See `target-file/schema/dotted-keys.ts`. */

import { grouped } from "../../core/grouped.ts";
import { BOUND_SETTINGS } from "../../model/run/effect-bound.ts";
import type { Json } from "../../target-file/file-value.ts";
import { DOTTED_ROOTS } from "../../target-file/schema/dotted-keys.ts";
import type { Form } from "../../target-file/schema/form.ts";

/** The settings that are maps keyed by a route or by the name of a code block. Such keys may even contain dots. */
const BY_ROUTE = [
  "untestedCode",
  "routes",
  "respond",
  "differentRequest",
  "sentBy",
  "deliveryFields",
  ...Object.keys(BOUND_SETTINGS),
];

interface Place {
  /** The regular expression for the dotted key. */
  readonly pattern: string;
  /** The location of the value's schema within the whole schema. */
  readonly $ref: string;
}

export function withDottedKeysInSchema(root: Json): Json {
  const { properties = {} } = root as Form;
  const places = [...DOTTED_ROOTS, "untestedCode"].flatMap((name) =>
    placesBelow(properties[name] ?? {}, { pattern: name, $ref: `#/properties/${name}` }),
  );
  const keys = [...grouped(places, ({ pattern }) => pattern)].map(([pattern, same]) => [
    `^${pattern}$`,
    { anyOf: same.map(({ $ref }) => ({ $ref })) },
  ]);
  return { ...root, patternProperties: { ...(root["patternProperties"] as Json), ...Object.fromEntries(keys) } };
}

function placesBelow({ anyOf = [], properties = {}, additionalProperties: values }: Form, at: Place): readonly Place[] {
  const from = (form: Form, pattern: string, step: string): readonly Place[] => {
    const place = { pattern: `${at.pattern}\\.${pattern}`, $ref: `${at.$ref}/${step}` };
    return [place, ...placesBelow(form, place)];
  };
  return [
    ...anyOf.flatMap((option, index) => placesBelow(option, { ...at, $ref: `${at.$ref}/anyOf/${index}` })),
    ...Object.entries(properties).flatMap(([name, form]) => from(form, name, `properties/${name}`)),
    ...(typeof values === "object"
      ? from(
          values,
          BY_ROUTE.some((name) => at.pattern.endsWith(name)) ? ".+" : String.raw`\w[\w-]*`,
          "additionalProperties",
        )
      : []),
  ];
}
