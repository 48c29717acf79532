/** The usual functions of Postgres and its extensions, which touch no table. One that is missing here only counts as a conflict more. */
const families =
  'pg_ json_ jsonb_ array_ string_ regexp_ to_ ts_ uuid_ gen_random_ bool_ bit_ percentile_ txid_ st_'.split(
    ' ',
  );

const names = new Set(
  `count sum avg min max every mode stddev variance row_number rank dense_rank ntile lag lead first_value last_value
  abs ceil ceiling floor round trunc mod div power sqrt exp ln log sign random sin cos acos asin atan2 radians
  lower upper initcap length char_length octet_length concat concat_ws format left right lpad rpad ltrim rtrim btrim repeat replace
  reverse split_part starts_with strpos substr substring translate chr ascii quote_ident quote_literal encode decode convert_from
  md5 sha256 digest hmac crypt gen_salt hashtext hashtextextended uuidv4 uuidv7 similarity unaccent plainto_tsquery websearch_to_tsquery
  now clock_timestamp statement_timestamp transaction_timestamp age date date_bin date_part date_trunc timezone make_date make_interval
  daterange tsrange tstzrange int4range int8range numrange isempty unnest cardinality generate_series generate_subscripts row_to_json
  nextval currval lastval setval version current_database current_schema current_schemas current_setting set_config format_type
  obj_description col_description`.split(/\s+/),
);

/** @param name with its schema, if the statement gives one */
export const isBuiltIn = (name: string): boolean =>
  names.has(name) || families.some((prefix) => name.startsWith(prefix));
