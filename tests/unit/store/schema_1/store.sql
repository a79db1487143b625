BEGIN TRANSACTION;
CREATE TABLE _mesh_store (
    schema_version bigint NOT NULL, identifier text NOT NULL, claims_version bigint NOT NULL,
    PRIMARY KEY (identifier));
INSERT INTO "_mesh_store" VALUES(1,'d3436d7ebe0eb694a2cbe70582dac62b',7);
CREATE TABLE _mesh_store_members (
    id bigint PRIMARY KEY, node text NOT NULL, types text NOT NULL, leaving bigint NOT NULL,
    seq bigint NOT NULL, age bigint NOT NULL, life bigint NOT NULL);
INSERT INTO "_mesh_store_members" VALUES(8596211156973727743,'','["Main.Ledger"]',0,4,10,8596211156973727743);
CREATE TABLE _mesh_store_claims (
    name text PRIMARY KEY, owner bigint REFERENCES _mesh_store_members ON DELETE SET NULL,
    epoch bigint NOT NULL, released bigint NOT NULL);
INSERT INTO "_mesh_store_claims" VALUES('shard:Main.Ledger:15',8596211156973727743,3,0);
INSERT INTO "_mesh_store_claims" VALUES('shard:Main.Ledger:60',8596211156973727743,3,0);
INSERT INTO "_mesh_store_claims" VALUES('shard:Main.Ledger:91',8596211156973727743,3,0);
INSERT INTO "_mesh_store_claims" VALUES('shard:Main.Ledger:231',8596211156973727743,3,0);
CREATE TABLE _mesh_store_messages (
    id integer PRIMARY KEY AUTOINCREMENT, type text NOT NULL, key blob NOT NULL, shard text NOT NULL,
    due bigint NOT NULL, timer blob, handler text NOT NULL, signature text NOT NULL,
    arguments blob NOT NULL, attempts bigint NOT NULL, checksum bigint NOT NULL,
    error text NOT NULL DEFAULT '');
INSERT INTO "_mesh_store_messages" VALUES(1,'Main.Ledger',X'736379','shard:Main.Ledger:231',1798404879394,NULL,'note','(String)',X'91A772657472696564',1,1481420938,'not yet');
INSERT INTO "_mesh_store_messages" VALUES(2,'Main.Ledger',X'73626F62','shard:Main.Ledger:60',0,NULL,'note','(String)',X'91A56669727374',0,3315750951,'');
INSERT INTO "_mesh_store_messages" VALUES(3,'Main.Ledger',X'73626F62','shard:Main.Ledger:60',0,NULL,'note','(String)',X'91A67365636F6E64',0,136079023,'');
INSERT INTO "_mesh_store_messages" VALUES(4,'Main.Ledger',X'73616E6E','shard:Main.Ledger:15',1798404879630,X'736F6F6E','note','(String)',X'91A3647565',0,2811689762,'');
INSERT INTO "_mesh_store_messages" VALUES(5,'Main.Ledger',X'73616E6E','shard:Main.Ledger:15',10798404879629,X'6C61746572','note','(String)',X'91A764697374616E74',0,3883181668,'');
CREATE TABLE _mesh_store_requests (
    type text NOT NULL, key blob NOT NULL, id blob NOT NULL, digest blob NOT NULL,
    reply blob NOT NULL, expiry bigint NOT NULL, checksum bigint NOT NULL,
    PRIMARY KEY (type, key, id));
INSERT INTO "_mesh_store_requests" VALUES('Main.Ledger',X'73616E6E',X'31',X'BB3E859A96FD480A60706E2519DD1E8CBB3E859A96FD480A60706E2519DD1E8CBB3E859A96FD480A60706E2519DD1E8C',X'01',4952091277178,1051589271);
INSERT INTO "_mesh_store_requests" VALUES('Main.Ledger',X'73616E6E',X'32',X'F525D235F733B60AC153B412DD6559EDF525D235F733B60AC153B412DD6559EDF525D235F733B60AC153B412DD6559ED',X'02',4952091277182,3551209161);
CREATE TABLE _mesh_store_states (
    type text NOT NULL, key blob NOT NULL, shard text NOT NULL, state_type text NOT NULL,
    state blob, replies blob NOT NULL, checksum bigint NOT NULL, life bigint NOT NULL,
    age bigint NOT NULL, PRIMARY KEY (type, key));
INSERT INTO "_mesh_store_states" VALUES('Main.Ledger',X'73616E6E','shard:Main.Ledger:15','List<String>',X'81FD92A161A162',X'',1073307580,6496493494551734805,15);
INSERT INTO "_mesh_store_states" VALUES('Main.Ledger',X'736379','shard:Main.Ledger:231','List<String>',X'81FD90',X'',4076484900,7762520140421153447,10);
INSERT INTO "_mesh_store_states" VALUES('Main.Ledger',X'73676F6E65','shard:Main.Ledger:91','List<String>',NULL,X'',3215743746,8596211156973727743,10);
CREATE INDEX _mesh_store_tombstones ON _mesh_store_states (shard) WHERE state IS NULL;
CREATE INDEX _mesh_store_due ON _mesh_store_messages (due, id);
CREATE INDEX _mesh_store_timers ON _mesh_store_messages (type, key, timer) WHERE timer IS NOT NULL;
CREATE INDEX _mesh_store_expiry ON _mesh_store_requests (expiry);
COMMIT;
