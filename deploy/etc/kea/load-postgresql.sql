-- Replaces all DHCPv6 leases in Kea's PostgreSQL database with those in ./leases6.csv, a file from
-- `bindery lease export --output kea-csv`. Stop Kea first; see docs/recover.md.
-- Needs PostgreSQL 11 or later, and the schema of Kea 2.2 or later. If the script is interrupted, run it again.
\set ON_ERROR_STOP on
\set AUTOCOMMIT on
\set QUIET on

CREATE TEMPORARY TABLE exported (
  address inet PRIMARY KEY, duid text, valid_lifetime bigint, expire bigint, subnet_id bigint, pref_lifetime bigint,
  lease_type int, iaid bigint, prefix_len int, fqdn_fwd boolean, fqdn_rev boolean, hostname text, hwaddr text,
  state int, user_context text, hwtype int, hwaddr_source int, pool_id bigint NOT NULL);

-- Kea's format has no quoting, so the quote character is one that the file never contains.
\copy exported FROM 'leases6.csv' WITH (FORMAT csv, HEADER, QUOTE E'\x01')

-- Going through JSON matches the columns by name, because their number and types depend on Kea's version.
CREATE TEMPORARY TABLE converted AS
SELECT lease.* FROM exported e, jsonb_populate_record(NULL::lease6, to_jsonb(e) || jsonb_build_object(
  'duid', decode(replace(e.duid, ':', ''), 'hex'),
  -- For an infinite lease, Kea stores the time of the last exchange.
  'expire', to_timestamp(e.expire - CASE e.valid_lifetime WHEN 4294967295 THEN e.valid_lifetime ELSE 0 END),
  -- Kea stores the IAID's 32 bits as a signed number.
  'iaid', e.iaid::bit(32)::int,
  'hostname', left(replace(replace(coalesce(e.hostname, ''), '&#x2c', ','), '&#x26', '&'), 255),
  'hwaddr', decode(replace(coalesce(e.hwaddr, ''), ':', ''), 'hex'),
  'hwtype', coalesce(e.hwtype, 0),
  'hwaddr_source', coalesce(e.hwaddr_source, 0),
  'user_context', replace(coalesce(e.user_context, ''), '&#x2c', ','))) lease;

-- Kea's triggers update one counter for each row. In a single transaction, that would take quadratic time.
DO $$
DECLARE
  rows_per_commit CONSTANT int := 500;
  changed bigint := 0;
  lease lease6;
BEGIN
  IF NOT EXISTS (SELECT FROM converted) THEN
    RAISE 'leases6.csv has no leases, so the database is unchanged; check --source, and export again';
  END IF;
  FOR lease IN SELECT * FROM lease6 LOOP
    DELETE FROM lease6 WHERE address = lease.address;
    changed := changed + 1;
    IF changed % rows_per_commit = 0 THEN COMMIT; END IF;
  END LOOP;
  FOR lease IN SELECT * FROM converted LOOP
    INSERT INTO lease6 SELECT lease.*;
    changed := changed + 1;
    IF changed % rows_per_commit = 0 THEN COMMIT; END IF;
  END LOOP;
END $$;

SELECT count(*) AS leases FROM lease6 \gset
\echo loaded :leases leases
