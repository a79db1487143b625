CREATE TABLE accounts (name text PRIMARY KEY, cents bigint DEFAULT 0, closed boolean DEFAULT false);
CREATE TABLE entries (transfer text, line bigint, account text REFERENCES accounts, cents bigint);
CREATE INDEX statements ON entries (account);
