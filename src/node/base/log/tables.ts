// The tables and `meta` keys of the shared log. ../storage/tables.ts registers them, and explains the fields.

export const LOG_TABLES = {
  // The Merkle tree of the transparency log. The `meta` key `log_read_to` records how far this table is complete.
  log_tiles: {
    maintenance: 'rebuild',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS log_tiles (
        id INTEGER PRIMARY KEY, -- tile number * 8 + level
        hashes BLOB NOT NULL
      ) STRICT;`,
  },

  // The size of the log after each block.
  log_sizes: {
    maintenance: 'rebuild',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS log_sizes (
        height INTEGER PRIMARY KEY,
        size INTEGER NOT NULL
      ) STRICT;`,
  },

  // The members' cosignatures for each log checkpoint that a quorum has signed.
  log_signed: {
    maintenance: 'copy',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS log_signed (
        size INTEGER PRIMARY KEY,
        time INTEGER NOT NULL, -- in seconds
        lines TEXT NOT NULL
      ) STRICT;`,
  },

  // The certificates of recent voting rounds.
  past_votes: {
    maintenance: 'copy',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS past_votes (
        id INTEGER PRIMARY KEY, -- round * 2, plus 1 for commits
        votes TEXT NOT NULL -- JSON
      ) STRICT;`,
  },

  // OpenTimestamps proofs of the chain.
  anchors: {
    maintenance: 'copy',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS anchors (
        hash BLOB PRIMARY KEY, -- of the last block
        height INTEGER NOT NULL,
        submitted_ms INTEGER NOT NULL,
        bitcoin_height INTEGER, -- the lowest that a calendar has reported
        is_open INTEGER NOT NULL, -- 1 while a calendar's attestation is pending
        proof BLOB NOT NULL -- an .ots file of the root
      ) STRICT;
      CREATE INDEX IF NOT EXISTS anchors_by_height ON anchors (height);
      CREATE INDEX IF NOT EXISTS anchors_by_time ON anchors (submitted_ms);`,
  },

  // The witness statements that the active chain contains. The `meta` key `statements_read_to` records how far this
  // table is complete.
  statements: {
    maintenance: 'rebuild',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS statements (
        author TEXT NOT NULL,
        fits INTEGER NOT NULL, -- 1 if the signed block is an ancestor of the block with the entry
        height INTEGER NOT NULL, -- of the signed block
        hash BLOB NOT NULL,
        entry BLOB NOT NULL,
        stands_at INTEGER NOT NULL, -- height of the block with the entry
        PRIMARY KEY (author, fits, height, hash)
      ) STRICT, WITHOUT ROWID;
      CREATE INDEX IF NOT EXISTS statements_by_height ON statements (height) WHERE fits = 1;
      CREATE INDEX IF NOT EXISTS statements_by_place ON statements (stands_at);`,
  },

  // The positions of entries by key and by author. Rows of blocks that have left the active chain stay, and queries skip them.
  history_rows: {
    maintenance: 'rebuild',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS history_rows (
        term INTEGER NOT NULL, -- 48 bits of the hash of a key or an author
        height INTEGER NOT NULL,
        position INTEGER NOT NULL, -- among the transactions of the block
        block_id INTEGER NOT NULL,
        body_offset INTEGER NOT NULL, -- in bytes
        id_prefix INTEGER NOT NULL, -- as in the table entries
        PRIMARY KEY (term, height, position, block_id)
      ) STRICT, WITHOUT ROWID;`,
  },

  // The block up to which `history_rows` is complete: that table covers this block and its ancestors. An earlier
  // release knows neither table, so it either leaves both unchanged or drops both in a reindex. The two therefore stay
  // consistent, and indexing can always continue from this block.
  history_progress: {
    maintenance: 'rebuild',
    isRequired: false,
    ddl: `
      CREATE TABLE IF NOT EXISTS history_progress (
        one INTEGER PRIMARY KEY CHECK (one = 1),
        block_id INTEGER NOT NULL,
        hash BLOB NOT NULL
      ) STRICT;`,
  },
} as const;

export const LOG_META_KEYS = {
  log_read_to: 'rebuild',
  statements_read_to: 'rebuild',
  // The name of the marker in `node.private_dir`.
  private_marker: 'copy',
} as const;

export const LOG_META_KEY_PREFIXES = {
  // The last block that a witness has signed, by the fingerprint of its key.
  'witness:': 'copy',
  // The state that this node keeps as a voting member.
  member_: 'copy',
} as const;
