#!/bin/sh
# Copies new entries into log.db. See "Copy the log" in docs/log/history.md.
set -e
sqlite3 log.db 'CREATE TABLE IF NOT EXISTS entries (id PRIMARY KEY, height, json);
  CREATE TABLE IF NOT EXISTS progress (cursor); SELECT cursor FROM progress' > cursor
minichain history --all --join --json --cursor cursor > new.jsonl
sqlite3 -bail log.db <<'SQL'
CREATE TEMP TABLE lines (json);
.mode ascii
.separator "\t" "\n"
.import new.jsonl lines
CREATE TEMP TABLE undone AS
  SELECT rowid AS line, json->>'undoneAbove' AS above FROM lines WHERE above NOT NULL;
BEGIN;
DELETE FROM entries WHERE EXISTS (SELECT * FROM undone) AND height > (SELECT min(above) FROM undone);
REPLACE INTO entries SELECT json->>'id' AS id, json->>'height' AS height, json FROM lines
  WHERE id NOT NULL AND NOT EXISTS (SELECT * FROM undone WHERE line > lines.rowid AND above < height);
REPLACE INTO progress (rowid, cursor) VALUES (1, readfile('cursor'));
COMMIT;
SQL
