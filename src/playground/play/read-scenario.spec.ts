import { describe, expect, it } from 'vitest';
import { walletKeyOf } from '../../client/payments/wallets.js';
import { ConfigError } from '../../node/base/config/node-config.js';
import { readScenario } from './read-scenario.js';

const read = (toml: string | Uint8Array): ReturnType<typeof readScenario> =>
  readScenario(typeof toml === 'string' ? Buffer.from(toml) : toml, 'x.toml');

/** Returns the problems in a file with these steps. The first step is on line 3. */
function problemsOf(steps: string, head = 'title = "A"'): readonly string[] {
  try {
    read(`${head}\nsteps = [\n${steps}\n]\n`);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

describe('readScenario', () => {
  it.each([
    ['lists', `x = ${'['.repeat(900)}1${']'.repeat(900)}`],
    ['a header', `[${'a.'.repeat(10_000)}a]`],
    ['a key', `${'a.'.repeat(16)}a = 1`],
  ])('refuses deep nesting in %s', (_, toml) => {
    expect(() => read(toml)).toThrow('x.toml: is nested more than 16 levels deep');
  });

  it('reads many items under a long key without keeping the key for each', () => {
    expect(() => read(`\n${'k'.repeat(300_000)} = [${'1,'.repeat(30_000)}]`)).toThrow(/^x.toml:2: kkk/m);
  });

  it('refuses an overlong value', () => {
    expect(() => read(`title = "${'x'.repeat(900_000)}"`)).toThrow('x.toml: has a value that is too long');
  });

  it('accepts shares that add up to 100 % despite floating-point error', () => {
    expect(problemsOf('{ shares = { node-1 = 20.1, node-2 = 44.2, node-3 = 35.7 } }')).toEqual([]);
  });

  it('reads the steps with their line numbers, and the nodes that run from the start', () => {
    const toml = 'title = "A"\nnodes = ["a", "b", "c"]\n\n[[steps]]\nkill = "a"\n\n[[steps]]\nstart = ["a", "c"]\n';
    const scenario = read(toml);
    expect(scenario).toMatchObject({ title: 'A', nodeIds: ['a', 'b', 'c'], first: ['a', 'b'] });
    expect(scenario.steps.map(({ verb, line }) => [verb, line])).toEqual([
      ['kill', 4],
      ['start', 7],
    ]);
  });

  it('converts the network parameters to settings', () => {
    const head = 'title = "A"\nnodes = 1\ndifficulty = 2\nretarget_interval = 5\ntarget_spacing_seconds = 3';
    expect(read(`${head}\nsteps = [{ mine = 1 }]`).settings).toEqual({
      MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2',
      MINICHAIN_BLOCKCHAIN_RETARGET_INTERVAL: '5',
      MINICHAIN_BLOCKCHAIN_TARGET_SPACING_SECONDS: '3',
    });
  });

  it('reads files in Windows encodings', () => {
    const toml = 'title = "Zoë"\r\nsteps = [\r\n\t{ heal = true },\r\n]\r\n';
    const wide = Buffer.from(`\ufeff${toml}`, 'utf16le');
    for (const file of [Buffer.from(`\ufeff${toml}`), wide, Buffer.from(wide).swap16()]) {
      expect(read(file)).toMatchObject({ title: 'Zoë', steps: [{ line: 3 }] });
    }
    expect(() => read(Buffer.from(toml, 'latin1'))).toThrow('x.toml: is not UTF-8 text');
  });

  it.each([
    ['an unknown step', '{ kil = "node-1" }', 'kil: there is no such step, did you mean kill?'],
    ['a truncated step name', '{ wait = "agree" }', 'wait: there is no such step, did you mean wait_until?'],
    ['a step without a verb', '{ on = "node-1" }', 'on: there is no such step; there are say, post, mine, '],
    ['a limit of nothing', '{ limit = 0 }', 'limit: must be a whole number from 1 to 1000, or "off"'],
    ['a break-away without a limit', '{ limit = "off", break_away = true }', 'break_away: there is no such key here'],
    ['an empty step', '{}', 'there is no such step; there are say, post, mine, '],
    [
      'two steps in one',
      '{ mine = 1, heal = true }',
      'heal: is a step of its own: write { mine = ... }, { heal = ... }',
    ],
    ['a string as a step', '"heal"', 'a step is written as { post = "Hello", on = "node-1" }, got "heal"'],
    ['a wrong type', '{ mine = "3" }', 'mine: must be a whole number from 1 to 1000, got "3"'],
    [
      'a number that is too large',
      '{ slow = "node-1", ms = 9000 }',
      'ms: must be a whole number from 0 to 5000, got 9000',
    ],
    ['a missing key', '{ slow = "node-1" }', 'ms: must be a whole number from 0 to 5000, and is missing'],
    ['an unknown key', '{ mine = 1, om = "node-1" }', 'om: there is no such key here, did you mean on?'],
    ['an unknown node', '{ cut = "node-4" }', 'cut: there is no node "node-4", did you mean node-1?'],
    [
      'an unknown node in a list',
      '{ cut = ["eve", "node-1"] }',
      'cut: there is no node "eve"; there are node-1, node-2 and node-3',
    ],
    [
      'an unknown node in a table',
      '{ post = { eve = "a" } }',
      'post: there is no node "eve"; there are node-1, node-2 and node-3',
    ],
    ['a number as a node', '{ kill = 1 }', 'kill: must be the name of a node, got 1'],
    ['a cut of all nodes', '{ cut = ["node-1", "node-2", "node-3"] }', 'cut: leaves nobody on the other side'],
    ['an invalid entry', '{ post = "" }', 'post: cannot be posted: '],
    ['shares above 100 %', '{ shares = { node-1 = 60, node-2 = 50 } }', 'shares: is more than 100 % in all'],
    [
      'a share that is not a number',
      '{ shares = { node-1 = "60" } }',
      'shares: must be a percentage from 0 to 100, got "60"',
    ],
    ['an unknown cheat', '{ cheat = "changed" }', 'cheat: there is no cheat "changed", did you mean changed-entry?'],
    ['a cheat without a kind', '{ cheat = true }', 'cheat: there is no cheat true; there are little-work, '],
    ['a refusal without a cheat', '{ expect = "refused" }', '"refused" needs an earlier cheat step'],
    [
      'an unknown rule',
      '{ cheat = "little-work" }, { expect = "refused", rule = "hi-hash" }',
      'rule: there is no rule "hi-hash", did you mean high-hash?',
    ],
    [
      'a refusal by the cheater',
      '{ cheat = "little-work", on = "node-2" }, { expect = "refused", on = "node-2" }',
      'on: node-2 has sent the block, so it gives no verdict',
    ],
    [
      'a cheat without receivers',
      '{ kill = ["node-1", "node-2"] }, { cheat = "little-work" }',
      'cheat: needs a second running node',
    ],
    [
      'a refusal without receivers',
      '{ cheat = "little-work" }, { kill = ["node-2", "node-3"] }, { expect = "refused" }',
      '"refused" needs a running node other than node-1',
    ],
    ['an unknown shape', '{ shape = "rings" }', 'shape: there is no shape "rings", did you mean ring?'],
    ['heal = false', '{ heal = false }', 'heal: must be true, got false'],
    [
      'a wait without a condition',
      '{ wait_until = "" }',
      'wait_until: needs a condition, got ""; there are connected, ',
    ],
    ['a wait for a time', '{ wait_until = 5 }', 'wait_until: needs a condition, got 5; there are connected, '],
    ['an unknown condition', '{ expect = "agreed" }', 'expect: there is no condition "agreed", did you mean agree?'],
    [
      'a condition without its entry',
      '{ expect = "pending" }',
      'entry: must be the text of an entry, or a list of such texts, and is',
    ],
    [
      'a timeout on a step that does not wait',
      '{ expect = "agree", within = 5 }',
      'within: there is no such key here, only on',
    ],
    [
      'an infinite timeout',
      '{ wait_until = "agree", within = inf }',
      'within: must be a number of seconds, up to 3600, got',
    ],
  ])('reports the error and its line for %s', (_, step, problem) => {
    const [first, ...others] = problemsOf(`  { heal = true },\n  ${step}`);
    expect(first).toContain(`x.toml:4: ${problem}`);
    expect(others).toEqual([]);
  });

  it.each([
    [
      'a missing comma',
      '{ cut = "node-1" }\n{ heal = true }',
      '4:1: not valid TOML: expected comma or end of structure; before this, a comma',
    ],
    [
      'a missing brace',
      '{ cut = "node-1",\n{ heal = true }',
      '4:1: not valid TOML: illegal character in key; before this, a closing bracket',
    ],
    ['a missing quote', '{ cut = "node-1 },\r\n{ heal = true }', 'strings; close the text with a quote'],
    ['a text without quotes', '{ cut = eve }', '3:9: not valid TOML: invalid value; write text between quotes'],
    [
      'a step without braces',
      'cut = "node-1"',
      '3:1: not valid TOML: invalid value; in a list, write it in braces: { key',
    ],
    [
      'a verb without a value',
      '{ heal }',
      '3:8: not valid TOML: illegal character in key; write = and a value after a key',
    ],
  ])('reports the position and the fix for %s', (_, steps, problem) => {
    expect(problemsOf(steps)).toEqual([expect.stringContaining(problem)]);
  });

  it('gives the length of a scenario that is too long', () => {
    expect(problemsOf('{ mine = 1 },'.repeat(1_001))).toEqual([expect.stringMatching(/at most 1000 steps, got 1001$/)]);
  });

  describe('with coins', () => {
    const HEAD = 'title = "A"\ncoins = true';
    const PAY = 'from = "alice", to = "bob"';

    it('turns coins on, and accepts amounts as numbers or strings', () => {
      const steps = `{ pay = 0.29, ${PAY}, fee = 0 }, { pay = "5.10", ${PAY} }, { expect = "dropped", from = "Alice", to = "bob" }`;
      expect(read(`${HEAD}\nsteps = [${steps}]`).settings).toMatchObject({ MINICHAIN_COINS_ENABLED: 'true' });
    });

    it('accepts public keys, and refuses a name that looks like a shortened one', () => {
      const steps = `{ pay = ".5", from = "alice", to = "${walletKeyOf('bob')}" },\n{ mine = 1, to = "b11d78aa" }`;
      expect(problemsOf(steps, HEAD)).toEqual([expect.stringMatching(/^x.toml:5: to: looks like a shortened key/)]);
    });

    it('says how to write .5 in TOML', () => {
      expect(problemsOf(`{ pay = .5, ${PAY} }`, HEAD)).toEqual([expect.stringContaining('write 0.5')]);
    });

    it.each([
      [`{ pay = 0, ${PAY} }`, 'pay: "0" is not an amount: it must be at least 0.01'],
      [`{ pay = 0.001, ${PAY} }`, 'pay: "0.001" is not an amount: it may have at most two decimals'],
      [`{ pay = "5,50", ${PAY} }`, 'pay: "5,50" is not an amount: write a point instead of the comma'],
      [`{ pay = true, ${PAY} }`, 'pay: must be an amount of coins, such as 5 or 0.10, got true'],
      [`{ pay = 5, ${PAY}, fee = -1 }`, 'fee: "-1" is not an amount: it must not be negative'],
      ['{ pay = 5, from = "alice" }', 'to: must be the name of a wallet, and is missing'],
      ['{ mine = 1, to = "a b" }', 'to: this is not a wallet: use a name (ASCII letters'],
      ['{ mine = 1, to = "b11d78aa…" }', 'to: this key is shortened'],
      [`{ pay = 5, from = "${walletKeyOf('bob')}", to = "eve" }`, 'from: a public key cannot pay'],
      ['{ expect = "balance", of = "bob" }', 'is: must be an amount of coins, such as 5 or 0.10, and is missing'],
      [`{ expect = "dropped", ${PAY} }`, '"dropped" needs an earlier pay step from alice to bob'],
      ['{ members = true }', 'members: a network with coins cannot have members'],
    ])('reports the error in %s', (step, problem) => {
      expect(problemsOf(step, HEAD)).toEqual([expect.stringContaining(`x.toml:4: ${problem}`)]);
    });

    it.each([
      [`{ pay = 5, ${PAY} }`, 'pay:'],
      ['{ mine = 1, to = "alice" }', 'to:'],
      ['{ cheat = "double-spend" }', 'cheat:'],
      ['{ expect = "balance", of = "bob", is = 0 }', '"balance"'],
    ])('says how to turn coins on for %s', (step, subject) => {
      expect(problemsOf(step)).toEqual([`x.toml:3: ${subject} needs coins: write coins = true above the steps`]);
    });
  });

  it('tracks which nodes are running and reports all errors', () => {
    const steps = [
      '{ kill = "node-2" }, { post = "a", on = "node-2" },',
      '{ start = "node-1" },',
      '{ kill = ["node-1", "node-3"] },',
      '{ start = "node-2" }, { mine = 1, on = "node-2" },',
    ];
    expect(problemsOf(steps.join('\n'))).toEqual([
      'x.toml:3: on: node-2 is not running at this step',
      'x.toml:5: kill: the last running node cannot be killed',
    ]);
    expect(problemsOf('{ start = "node-1" },\n{ start = "node-1" }')).toEqual([
      'x.toml:4: start: node-1 is already running at this step',
    ]);
  });

  it.each([
    ['nodes = 0', 'x.toml:2: nodes: must be a whole number from 1 to 20, or a list of up to 20 names, got 0'],
    ['nodes = ["a", "a"]', 'x.toml:2: nodes: two nodes have the same name'],
    ['nodes = ["a b"]', 'x.toml:2: nodes: a name has 1 to 64 characters of A-Z a-z 0-9 . _ -'],
    ['difficulty = "hard"', 'x.toml:2: difficulty: must be a whole number from 0 to 16, got "hard"'],
    ['node = 3', 'x.toml:2: node: there is no such key here, did you mean nodes?'],
    ['x = yes', 'x.toml:2:5: not valid TOML: invalid value; write true or false'],
    [
      'retarget_interval = 2\ntarget_spacing_seconds = 1',
      'x.toml:2: retarget_interval: times target_spacing_seconds must',
    ],
  ])('reports an invalid top-level setting: %s', (line, problem) => {
    const [first, ...others] = problemsOf('{ heal = true }', `title = "A"\n${line}`);
    expect(first).toContain(problem);
    expect(others).toEqual([]);
  });

  it('explains what is missing from an empty file or a file without steps', () => {
    expect(() => read('title = "A"')).toThrow(
      'x.toml:1: steps: must be a list of steps such as { post = "Hello", on = "node-1" }, and is missing',
    );
    expect(() => read('')).toThrow('x.toml:1: title: must be a string, and is missing');
    expect(problemsOf('')).toEqual([
      'x.toml:2: steps: must have a step such as { post = "Hello", on = "node-1" }, got an empty list',
    ]);
  });
});
