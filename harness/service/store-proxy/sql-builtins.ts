/**
 * Lists the built-in SQL functions and system tables that no request can affect. The effect of any other name is
 * unknown.
 */
import type { SqlNames } from "./sql-names.ts";

/** Functions that use only their arguments, their session, and the clock. */
const PLAIN_FUNCTIONS = new Set(
  (
    "abs age array_agg array_append array_length array_lower array_position array_remove array_to_json " +
    "array_to_string array_upper avg bin_to_uuid bool_and bool_or btrim cardinality cast ceil ceiling char " +
    "char_length clock_timestamp coalesce concat concat_ws convert convert_from convert_to convert_tz count " +
    "current_database current_schema current_schemas current_setting current_timestamp database date date_format " +
    "date_part date_trunc datediff decode dense_rank digest encode exists extract floor format found_rows " +
    "from_unixtime gen_random_uuid generate_series generate_subscripts greatest group_concat hashtext " +
    "hashtextextended hex if ifnull instr interval isnull json_agg json_array json_array_elements json_arrayagg " +
    "json_build_array json_build_object json_extract json_object json_object_agg json_to_record json_to_recordset " +
    "json_unquote jsonb_agg jsonb_array_elements jsonb_array_length jsonb_build_array jsonb_build_object " +
    "jsonb_object_agg jsonb_set jsonb_to_record jsonb_to_recordset jsonb_typeof last_insert_id lcase least left " +
    "length locate lower lpad ltrim make_interval max md5 min mod now nullif numeric octet_length position power " +
    "quote_ident random rank regexp_replace replace right round row row_count row_number row_to_json rtrim schema " +
    "set_config sha2 sha256 split_part starts_with statement_timestamp string_agg string_to_array strpos substr " +
    "substring sum timestamptz timezone to_char to_json to_jsonb to_timestamp transaction_timestamp trim trunc " +
    "like_escape similar_to_escape overlay normalize pg_sleep pg_backend_pid uuidv4 uuidv7 jsonb_each jsonb_each_text " +
    "json_each json_each_text jsonb_extract_path jsonb_extract_path_text json_extract_path_text jsonb_strip_nulls " +
    "jsonb_array_elements_text json_array_elements_text jsonb_populate_record json_populate_record lag lead every " +
    "json_populate_recordset jsonb_populate_recordset first_value last_value to_tsvector to_tsquery plainto_tsquery " +
    "ucase unhex unnest upper uuid uuid_generate_v4 uuid_to_bin varchar varying version"
  ).split(" "),
);
/** Functions that describe the schema. */
const CATALOGUE_FUNCTION =
  /^(pg_get_\w+|pg_\w+_is_visible|pg_(typeof|has_role|my_temp_schema|is_other_temp_schema|encoding_to_char)|has_(table|column|any_column|schema|database)_privilege|to_reg(class|type|proc|namespace)|format_type|(col|obj|shobj)_description|information_schema\.\w+)$/;
/**
 * Catalogue tables are listed by name, because drivers often omit the schema. The prefix `pg_` is not enough, because
 * an application can have a table `pg_search_documents`.
 */
const CATALOGUE_TABLE =
  /^((pg_catalog|information_schema)\.\w+|pg_(am|attrdef|attribute|class|collation|constraint|database|depend|description|enum|extension|index|indexes|inherits|matviews|namespace|opclass|proc|range|roles|sequence|settings|tables|type|views))$/;
/** Catalogue tables that show what other requests do. */
const ACTIVITY_TABLE = /\.(pg_locks|pg_stat_activity|pg_prepared_xacts|processlist|innodb_trx)$/;

export function isPlainFunction(qualified: string): boolean {
  const name = qualified.replace(/^pg_catalog\./, "");
  return PLAIN_FUNCTIONS.has(name) || CATALOGUE_FUNCTION.test(name);
}

/** True if a query reads no application table, like a connection pool's health check or a driver's schema query. */
export function readsNoData({ reads, subqueries }: SqlNames): boolean {
  const tables = reads.filter((name) => !subqueries.includes(name));
  if (tables.length === 0) return reads.length === 0;
  return tables.every((name) => name === "dual" || (CATALOGUE_TABLE.test(name) && !ACTIVITY_TABLE.test(name)));
}
