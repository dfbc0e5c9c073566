import { VERSION } from '../../common/version.js';
import { parseAddress } from './address.js';
import { paramsOf } from './consensus-params.js';
import type { NodeConfig } from './node-config.js';
import type { GivenSettings } from './read-settings.js';
import { SETTINGS, type Setting } from './schema.js';
import { shown } from './shown.js';

const PLACE = '--join';
const GENESIS_DIGITS = 8;
const P2P_PORT = settingOf('p2p_port');
const BOOTSTRAP_NODES = settingOf('bootstrap_nodes');

/** The settings that make a genesis, by the word that stands before their value; the name of the network has none. */
const WORDS: ReadonlyMap<string, Setting> = new Map(
  Object.entries({
    '': 'name',
    difficulty: 'difficulty',
    retarget: 'retarget_interval',
    spacing: 'target_spacing_seconds',
    bytes: 'max_block_bytes',
    fast: 'fast_blocks',
  }).map(([word, key]) => [word, settingOf(key)]),
);

/**
 * What `minichain start --open` prints for others, and `--join` takes: where a node is, and what makes the genesis of its
 * network, as far as that is not the default.
 *
 *     192.168.1.5:9091
 *     192.168.1.5:9091/our-log/difficulty-5/c0ac5e79
 *     192.168.1.5:9091/our-log/difficulty-1/fast-true/0e1db1a7
 *
 * No shell and no chat program changes these characters. (zsh would take an IPv6 host in brackets for a pattern, so it has
 * none.) The last part begins the hash of the genesis: a text that was damaged on its way leads to another one. Readers
 * skip parts that they do not know, and that hash tells them whether they may: so there can be new ones.
 */
export function formatJoin(address: string, config: NodeConfig): string {
  const parts = [...WORDS].flatMap(([word, setting]) => {
    const value = valueIn(config, setting);
    if (word === '') return String(value);
    return value === defaultOf(setting) ? [] : `${word}-${value as number | boolean}`;
  });
  const plain = address.replace(/[[\]]/g, '');
  if (parts.length === 1 && parts[0] === defaultOf(WORDS.get('')!)) return plain;
  return [plain, ...parts, paramsOf(config).genesis.hash.slice(0, GENESIS_DIGITS)].join('/');
}

/** What a text for --join says. */
interface JoinText {
  /** "host:port" */
  readonly address: string;
  /** undefined = it does not say which network that is. */
  readonly network?: { readonly values: ReadonlyMap<Setting, unknown>; readonly genesisStart: string };
}

/** Undefined when the text is damaged. */
function readJoin(text: string): JoinText | undefined {
  // A chat program may have made a link of it, and its sender a sentence.
  const [place = '', ...parts] = text
    .trim()
    .replace(/^https?:\/\//, '')
    .replace(/[/.,;]+$/, '')
    .split('/');
  const address = readPlace(place);
  if (address === undefined) return undefined;
  if (parts.length === 0) return { address };
  const genesisStart = parts.pop()!.toLowerCase();
  const name = parts.shift();
  if (name === undefined || !/^[0-9a-f]{8}$/.test(genesisStart)) return undefined;
  const values = new Map<Setting, unknown>([...WORDS.values()].map((setting) => [setting, defaultOf(setting)]));
  values.set(WORDS.get('')!, name);
  for (const part of parts) {
    const [, word = '', value = ''] = /^([a-z]+)-(.*)$/.exec(part) ?? [];
    const setting = WORDS.get(word);
    if (setting !== undefined && word !== '') values.set(setting, setting.field.fromText(value));
  }
  const isWhole = [...values].every(([{ field }, value]) => field.schema.safeParse(value).success);
  return isWhole ? { address, network: { values, genesisStart } } : undefined;
}

/** A port may be missing, and the brackets of an IPv6 host if there is a port. */
function readPlace(place: string): string | undefined {
  const [, host, port] = /^([^[]*:[^[]*):(\d+)$/.exec(place) ?? [];
  const candidates = [place, `[${host}]:${port}`, `${place}:${String(defaultOf(P2P_PORT))}`];
  return candidates.find((candidate) => parseAddress(candidate) !== undefined);
}

/** Puts what `--join text` says into `given`, and into `problems` what is wrong with it or contradicts what is there. */
export function applyJoin(text: string, given: GivenSettings, problems: string[]): JoinText | undefined {
  const join = readJoin(text);
  if (join === undefined) {
    const expected = 'what `minichain start --open` prints there, or an address such as 192.168.1.5:9091';
    problems.push(`${PLACE}: must be ${expected}, got ${shown(text)}: copy the whole line again`);
    return undefined;
  }
  const { value: others = [], place = PLACE } = given.get(BOOTSTRAP_NODES) ?? {};
  if (Array.isArray(others) && !others.includes(join.address)) {
    given.set(BOOTSTRAP_NODES, { value: [...(others as unknown[]), join.address], place });
  }
  for (const [setting, value] of join.network?.values ?? []) {
    const present = given.get(setting);
    if (present === undefined) given.set(setting, { value, place: PLACE });
    const read = setting.field.schema.safeParse(present?.value ?? value);
    if (!read.success || read.data === value) continue;
    const both = `is ${shown(read.data)}, but the network of ${PLACE} has ${shown(value)}`;
    problems.push(`${present!.place}: ${both}: remove one of the two`);
  }
  return join;
}

/** What is wrong with a text whose settings have made this configuration; undefined if nothing is. */
export function findJoinProblem({ network }: JoinText, config: NodeConfig): string | undefined {
  if (network === undefined || paramsOf(config).genesis.hash.startsWith(network.genesisStart)) return undefined;
  return `${PLACE}: minichain ${VERSION} can make no such network: copy the whole line again, or install the version of the node that printed it`;
}

function settingOf(key: string): Setting {
  return SETTINGS.find((setting) => setting.key === key)!;
}

function valueIn(config: NodeConfig, { section, property }: Setting): unknown {
  return (config as unknown as Record<string, Record<string, unknown>>)[section]![property];
}

function defaultOf({ field }: Setting): unknown {
  return field.fallback.kind === 'default' ? field.fallback.value : undefined;
}
