/** The commands that the shared log adds to the program, by name, in the order of `minichain help log`. */
export const LOG_COMMANDS = {
  member: async () => (await import('./commands/member/member.js')).memberCommand,
  history: async () => (await import('./commands/history/history.js')).historyCommand,
  disclose: async () => (await import('./commands/disclose.js')).discloseCommand,
  erase: async () => (await import('./commands/erase.js')).eraseCommand,
  witness: async () => (await import('./commands/witness.js')).witnessCommand,
  anchor: async () => (await import('./commands/anchor.js')).anchorCommand,
};
