/** The mistake of a name that the schema does not know, with a hint at what was meant or where the name belongs. */
import { type Form, namesIn, placesOf } from "./form.ts";
import { found, type Mistake } from "./mistake.ts";
import { nearestName } from "./nearest-name.ts";

/** `forms` are those that the map with the name may take, `root` is the form of the whole file. */
export function unknownName(path: readonly PropertyKey[], forms: readonly Form[], root: Form): Mistake {
  const name = String(path.at(-1));
  const known = [...new Set(forms.flatMap(namesIn))];
  const meant = nearestName(name, known);
  const hint = meant === undefined ? placeHint(name, root, path[0]) : `; did you mean ${meant}?`;
  const problem = `found the unknown name ${found(name)}, expected one of ${known.join(", ")}${hint}`;
  return { path, isName: true, problem, ...(meant !== undefined && { meant }) };
}

function placeHint(name: string, root: Form, section: PropertyKey | undefined): string {
  const all = placesOf(name, root);
  const near = all.filter((one) => one.split(".")[0] === section);
  const [place, ...others] = near.length === 1 ? near : all;
  if (place === undefined || others.length > 0) return "";
  return `; ${name} belongs ${place === "" ? "at the top" : `in ${place}`}`;
}
