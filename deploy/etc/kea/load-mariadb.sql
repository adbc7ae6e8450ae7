-- Replaces all DHCPv6 leases in Kea's MariaDB database with those in ./leases6.csv, a file from
-- `bindery lease export --output kea-csv`. Stop Kea first; see docs/recover.md.
-- Needs the schema of Kea 2.2 or later. After an error, the database is unchanged.
SET time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES';

-- LOAD DATA LOCAL only warns of an invalid value. So it loads text, and the INSERT below converts it.
CREATE TEMPORARY TABLE exported (
  address TEXT, duid TEXT, valid_lifetime TEXT, expire TEXT, subnet_id TEXT, pref_lifetime TEXT,
  lease_type TEXT, iaid TEXT, prefix_len TEXT, fqdn_fwd TEXT, fqdn_rev TEXT, hostname TEXT, hwaddr TEXT,
  state TEXT, user_context MEDIUMTEXT, hwtype TEXT, hwaddr_source TEXT, pool_id TEXT);
LOAD DATA LOCAL INFILE 'leases6.csv' INTO TABLE exported FIELDS TERMINATED BY ',' ESCAPED BY '' IGNORE 1 LINES;

DELIMITER $$
BEGIN NOT ATOMIC
  -- Since Kea 2.4, addresses are binary, and leases have a pool ID.
  DECLARE is_new_schema BOOLEAN DEFAULT (SELECT version >= 19 FROM schema_version);

  IF NOT EXISTS (SELECT 1 FROM exported) THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'leases6.csv has no leases, so the database is unchanged; check --source, and export again';
  END IF;
  IF EXISTS (SELECT 1 FROM exported WHERE COALESCE(pool_id, '') = '' OR NOT IS_IPV6(address)) THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'leases6.csv has an invalid row (expected 18 columns); export again with --output kea-csv';
  END IF;

  START TRANSACTION;
  DELETE FROM lease6;
  INSERT INTO lease6 (
    address, duid, valid_lifetime, expire, subnet_id, pref_lifetime, lease_type, iaid, prefix_len, fqdn_fwd, fqdn_rev,
    hostname, hwaddr, state, user_context, hwtype, hwaddr_source)
  SELECT
    IF(is_new_schema, INET6_ATON(address), address),
    UNHEX(REPLACE(duid, ':', '')),
    valid_lifetime,
    -- For an infinite lease, Kea stores the time of the last exchange.
    FROM_UNIXTIME(expire - IF(valid_lifetime = 4294967295, valid_lifetime, 0)),
    subnet_id, pref_lifetime, lease_type, iaid, prefix_len, fqdn_fwd, fqdn_rev,
    LEFT(REPLACE(REPLACE(hostname, '&#x2c', ','), '&#x26', '&'), 255),
    UNHEX(REPLACE(NULLIF(hwaddr, ''), ':', '')),
    state,
    REPLACE(NULLIF(user_context, ''), '&#x2c', ','),
    NULLIF(hwtype, ''),
    NULLIF(hwaddr_source, '')
  FROM exported;
  IF is_new_schema THEN
    UPDATE exported STRAIGHT_JOIN lease6 ON lease6.address = INET6_ATON(exported.address)
    SET lease6.pool_id = exported.pool_id WHERE exported.pool_id <> 0;
  END IF;
  COMMIT;
END $$
DELIMITER ;

SELECT CONCAT('loaded ', COUNT(*), ' leases') AS '' FROM lease6;
