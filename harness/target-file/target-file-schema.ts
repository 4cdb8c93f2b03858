/** The schema of a target file, with the databases that the list of stores provides. */
import { z } from "zod";
import { text } from "../model/target/schema-text.ts";
import { targetSchema } from "../model/target/target.ts";
import { groundTruthOn } from "../model/target/target-ground-truth.ts";
import { SQL_SCHEMES, SQL_STORES } from "../stores/list.ts";

const ids = SQL_STORES.map(({ id }) => id);
const schemes = [...SQL_STORES.flatMap((store) => store.schemes), "sqlite"];
const byName = `${ids.join(" or ")} for Idemproof's database`;

const database = text(
  new RegExp(`^((${ids.join("|")})(\\.\\w+)?|(${schemes.join("|")})://.+)$`),
  `${byName}, a ${SQL_SCHEMES} URL, or sqlite://<path>`,
);
const on = z
  .union([database, z.array(database).min(1)])
  .meta({ title: `${byName}, a ${SQL_SCHEMES} URL, sqlite://<path>, or a list of these` })
  .describe("The database to query, or a list of several. An effect that is in two of them counts twice");

export const targetFileSchema = targetSchema.extend(groundTruthOn(on)).meta(targetSchema.meta() ?? {});
