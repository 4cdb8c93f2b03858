/**
 * The complete schema of a target file. The valid database names and URL schemes come from the list of supported
 * stores.
 */
import { z } from "zod";
import { text } from "../../model/target/schema-text.ts";
import { targetSchema } from "../../model/target/target.ts";
import { groundTruthOn } from "../../model/target/target-ground-truth.ts";
import { SQL_STORES, STORES } from "../../service/stores/list.ts";

function placesIn(stores: typeof STORES) {
  const ids = stores.map(({ id }) => id);
  const schemes = [...stores.flatMap((store) => store.schemes), "sqlite"];
  const urls = stores.map((store) => `${store.schemes[0]}://`).join(" or ");
  const expected = `${ids.join(" or ")} for Idemproof's database, a ${urls} URL`;
  const database = text(
    new RegExp(`^((${ids.join("|")})(\\.\\w+)?|(${schemes.join("|")})://.+)$`),
    `${expected}, or sqlite://<path>`,
  );
  return z
    .union([database, z.array(database).min(1)])
    .meta({ title: `${expected}, sqlite://<path>, or a list of these` });
}

const queried = placesIn(SQL_STORES).describe(
  "The database to query, or a list of several. An effect that appears in two databases counts as a duplicate",
);
const watched = placesIn(STORES.filter(({ changeLog }) => changeLog !== undefined));

export const targetFileSchema = targetSchema.extend(groundTruthOn(queried, watched)).meta(targetSchema.meta() ?? {});
