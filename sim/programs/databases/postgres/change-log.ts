/**
 * The SQL that makes a database log each version of a row that it gains or loses.
 *
 * Programs only append to the log, and it has no index, so it adds no conflicts between their transactions. It is as durable as the rows
 * themselves. It lives in `information_schema` and its triggers are marked as internal, because tools skip both when they list a schema.
 */

/** The beginning of all names. */
export const prefix = 'information_schema._skerry';

/** Begins each query about the log. Such a query leaves nothing behind in its session. `hooks.c` knows both texts. */
export const trackingMark = '/* skerry tracks changes */';

/** The text of a row must not depend on the session that writes it. */
const plpgsql = `language plpgsql security definer set search_path = pg_catalog set timezone = 'UTC' set datestyle = 'ISO, MDY'
  set intervalstyle = postgres set extra_float_digits = 1 set bytea_output = hex`;

export const installation = `
  -- An entry without a relation says that the schema may have changed.
  create table ${prefix}_log (relation oid, count int, address tid, literal text collate "C", data text collate "C");
  alter table ${prefix}_log replica identity full;
  -- The entries between the first state and the saved one.
  create table ${prefix}_earlier (like ${prefix}_log);
  alter table ${prefix}_earlier replica identity full;

  create view ${prefix}_net as
    select relation, literal, min(data) as data, sum(count) as count, array_agg(address) as addresses, min(address) as address
    from ${prefix}_log group by relation, literal having sum(count) <> 0;

  create view ${prefix}_relations as
    select oid, relname, relkind, relfilenode from pg_class
    where oid >= 16384 and relpersistence <> 't' and relnamespace not in ('information_schema'::regnamespace, 'pg_toast'::regnamespace);

  create view ${prefix}_schema as select md5(coalesce(string_agg(part, ',' order by part), '')) as digest from (
    select concat_ws(' ', case relkind when 'r' then r.oid when 'm' then relfilenode end, relname, attnum, attname, atttypid, atttypmod, attnotnull)
      from ${prefix}_relations r join pg_attribute on attrelid = r.oid and attnum > 0
    union all select concat(conrelid, conname) from pg_constraint join ${prefix}_relations r on conrelid = r.oid
    union all select concat(tgrelid, tgfoid, tgenabled) from pg_trigger join ${prefix}_relations r on tgrelid = r.oid
    union all select concat(proname, prosrc) from pg_proc where oid >= 16384
    union all select concat(enumtypid, enumlabel) from pg_enum) as parts (part);

  create function ${prefix}_note_all(relation regclass, count int) returns void ${plpgsql} as $$ begin
    execute format('insert into ${prefix}_log select tableoid, $1, ctid, (t.*)::text, to_json(t.*) from only %s t', relation) using count;
  end $$;

  create function ${prefix}_note() returns trigger ${plpgsql} as $$ begin
    case tg_op
      when 'INSERT' then insert into ${prefix}_log values (tg_relid, 1, new.ctid, new::text, to_json(new));
      when 'DELETE' then insert into ${prefix}_log values (tg_relid, -1, old.ctid, old::text, to_json(old));
      when 'UPDATE' then insert into ${prefix}_log
        values (tg_relid, -1, old.ctid, old::text, to_json(old)), (tg_relid, 1, new.ctid, new::text, to_json(new));
      else perform ${prefix}_note_all(tg_relid, -1);
    end case;
    return null;
  end $$;

  create function ${prefix}_watch(are_new boolean) returns void ${plpgsql} as $$ declare t regclass; begin
    for t in select oid from ${prefix}_relations r
      where relkind = 'r' and not exists (select from pg_trigger where tgrelid = r.oid and tgname = '_skerry_row') order by oid
    loop
      execute format('create trigger _skerry_row after insert or update or delete on %s for each row execute function ${prefix}_note()', t);
      execute format('create trigger _skerry_all before truncate on %s execute function ${prefix}_note()', t);
      execute format('alter table %s enable always trigger _skerry_row, enable always trigger _skerry_all', t);
      update pg_trigger set tgisinternal = true where tgrelid = t and tgname in ('_skerry_row', '_skerry_all');
      if are_new then perform ${prefix}_note_all(t, 1); end if;
    end loop;
  end $$;

  create function ${prefix}_note_schema() returns event_trigger ${plpgsql} as $$ begin
    insert into ${prefix}_log (count) values (1);
    if tg_tag ~ '^(CREATE (TABLE|SCHEMA|EXTENSION)|SELECT INTO)' then perform ${prefix}_watch(true); end if;
  end $$;

  -- In a function, the query is planned only once.
  create function ${prefix}_read() returns json ${plpgsql} as $$ begin
    return json_build_object(
      'entries', (select count(*) from ${prefix}_log),
      'databases', array(select datname from pg_database where datallowconn and not datistemplate order by 1),
      'schema', case when exists (select from ${prefix}_log where relation is null) then (select digest from ${prefix}_schema) end,
      'tables', array(
        select json_build_object('id', root::int8, 'rows', json_agg(json_build_array(count, data)),
          'name', (select relname from pg_class where oid = root),
          'schema', (select nullif(relnamespace::regnamespace::text, 'public') from pg_class where oid = root),
          'key', array(select attname from pg_constraint join pg_attribute on attrelid = root and attnum = any(conkey)
            where conrelid = root and contype = 'p' order by attnum))
        from (select coalesce(pg_partition_root(relation)::oid, relation) as root, * from ${prefix}_net) as net
        where root is not null group by root order by root));
  end $$;

  -- As a replica, it fires neither cascades nor ordinary triggers. Its own writes are logged, so the log must add up to nothing.
  create function ${prefix}_undo() returns boolean ${plpgsql} as $$ declare t record; begin
    for t in
      select relation::regclass, count > 0 as is_added, array_agg(literal order by address) as literals,
        array_agg(addresses::text order by address) as addresses, array_agg(abs(count) order by address) as counts
      from ${prefix}_net where (select true from pg_class where oid = relation) group by 1, 2 order by 2 desc, 1
    loop
      execute format(
        case when t.is_added then 'delete from only %1$s where ctid = any(array(
          select found.ctid from unnest($1, $2, $3) as net (literal, count, addresses), lateral (select ctid from only %1$s t
            where ctid = any(net.addresses::tid[]) and (t.*)::text = net.literal limit net.count) as found))'
        else 'insert into %1$s (%2$s) overriding system value select %2$s
          from unnest(array(select literal::%1$s from unnest($1, $2) as net (literal, count), generate_series(1, count)))' end,
        t.relation,
        (select string_agg(quote_ident(attname), ', ') from pg_attribute
          where attrelid = t.relation and attnum > 0 and not attisdropped and attgenerated = '')
      ) using t.literals, t.counts, t.addresses;
    end loop;
    if exists (select from ${prefix}_net where (select true from pg_class where oid = relation)) then return false; end if;
    -- Rows of the saved state have new addresses.
    insert into ${prefix}_earlier select relation, 0, address, literal, data from ${prefix}_log
      where count > 0 and literal in (select literal from ${prefix}_earlier);
    delete from ${prefix}_log;
    return true;
  end $$;

  select ${prefix}_watch(false);
  create event trigger _skerry on ddl_command_end execute function ${prefix}_note_schema();
  alter event trigger _skerry enable always`;
