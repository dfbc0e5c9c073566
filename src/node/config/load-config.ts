import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { readStdinSync } from '../../common/read-stdin.js';
import { MIN_RETARGET_SECONDS } from '../../consensus/params.js';
import type { Field } from './field.js';
import { applyJoin, findJoinProblem } from './join-text.js';
import { ConfigError, type NodeConfig } from './node-config.js';
import { readEnvironment, readToml, type Environment, type Given, type GivenSettings } from './read-settings.js';
import { SETTINGS, isName, type RightValues, type Setting, type SettingValues } from './schema.js';
import { readTls, readWitnessKey } from './key-files.js';
import { readMembers } from './member-files.js';
import { shown } from './shown.js';
import { readTokenFile } from './token-file.js';
import { whyUnreadable } from './wording.js';
import { isLoopback } from './address.js';

/** Where the user gave the setting of this section and property, for messages; undefined when it has its default. */
type PlaceOf = (section: keyof SettingValues, property: string) => string | undefined;

export interface ConfigInput {
  readonly toml?: string | undefined;
  readonly source?: string | undefined;
  readonly env?: Environment | undefined;
  /** Of this machine, container or pod; by default what the system says. */
  readonly hostName?: string | undefined;
  /** false: for work without the network. The files of network.tls and witness.key may then be missing, or closed to this user. */
  readonly needsTls?: boolean | undefined;
  /** Whether the files of [members] are read; by default as `needsTls`. */
  readonly needsMembers?: boolean | undefined;
  readonly flags?: StartFlags | undefined;
}

/** Of `minichain start`; they add to what the file and the environment say, and must not contradict it. */
export interface StartFlags {
  /** Other machines can connect to this node. */
  readonly open?: boolean | undefined;
  /** See formatJoin. */
  readonly join?: string | undefined;
}

/**
 * Reads a node's configuration from a TOML file (none = defaults, - = standard input) and the environment, which wins.
 * @throws ConfigError that names every mistake.
 */
export function loadConfig(
  options: { readonly path?: string | undefined } & Pick<
    ConfigInput,
    'env' | 'needsTls' | 'needsMembers' | 'flags'
  > = {},
): NodeConfig {
  const { path, env = process.env, ...rest } = options;
  if (path === undefined) return parseConfig({ env, ...rest });
  let toml: string;
  try {
    const bytes = path === '-' ? readStdinSync() : readFileSync(path);
    // PowerShell and editors on Windows write UTF-16, with a mark.
    const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
    toml = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw new ConfigError([`${path}: ${whyUnreadable(error)}`]);
  }
  // What a failed export leaves would start a node with another name, in another place.
  if (toml.trim() === '' && path !== '/dev/null') {
    throw new ConfigError([`${path}: is empty; to start with the defaults, leave --config out`]);
  }
  return parseConfig({ toml, source: path, env, ...rest });
}

/**
 * Like loadConfig, from text. `source` is the file's name in messages. Without `toml` there is only the environment.
 * @throws ConfigError that names every mistake.
 */
export function parseConfig(input: ConfigInput): NodeConfig {
  const { toml = '', source = 'config', env = {}, hostName = hostname(), needsTls = true, flags = {} } = input;
  const problems: string[] = [];
  const given: GivenSettings = new Map();
  const isReadable = readToml(toml, source, given, problems);
  readEnvironment(env, given, problems);
  if (flags.open) openToOthers(given, problems);
  const join = flags.join === undefined ? undefined : applyJoin(flags.join, given, problems);
  const nodeId = settingOf('node', 'nodeId');
  // A file that is not TOML may well hold the node id.
  const isNodeIdMissing = isReadable && !given.has(nodeId);
  if (isNodeIdMissing && isOwnName(hostName)) given.set(nodeId, { value: hostName, place: 'host name' });
  const config: Record<string, Record<string, unknown>> = {};
  for (const setting of SETTINGS) {
    const { field, section, property } = setting;
    const found = given.get(setting);
    if (found !== undefined) (config[section] ??= {})[property] = check(field, found, problems);
    else if (field.fallback.kind === 'default') (config[section] ??= {})[property] = field.fallback.value;
    else if (isNodeIdMissing)
      problems.push(missingNodeId(setting, input.toml === undefined ? undefined : source, hostName));
  }
  const right = config as RightValues;
  const placeOf = (section: string, property: string): string | undefined =>
    given.get(settingOf(section, property))?.place;
  problems.push(...findConflicts(right, placeOf));
  const tls = needsTls
    ? readTls(right['network.tls'], right.node.nodeId, (key) => placeOf('network.tls', key), problems)
    : undefined;
  const witnessKey = needsTls
    ? readWitnessKey(right.witness.key, right.network.name, placeOf('witness', 'key'), problems)
    : undefined;
  const members =
    (input.needsMembers ?? needsTls)
      ? readMembers(right.members, right.network.name, (key) => placeOf('members', key), problems)
      : { list: undefined, key: undefined, votesPath: undefined };
  const tokensFile = needsTls ? right.http.writeTokensFile : undefined;
  const tokens = tokensFile === undefined ? [] : readTokenFile(tokensFile);
  if (typeof tokens === 'string')
    problems.push(`${placeOf('http', 'writeTokensFile')}: ${shown(tokensFile)} ${tokens}`);
  if (problems.length > 0) throw new ConfigError(problems);
  const values = config as SettingValues;
  if (values.node.dataDir === '') values.node.dataDir = `data/${values.node.nodeId}`;
  const { 'network.tls': _files, ...sections } = values;
  const whole = freeze({ ...sections, network: { ...values.network, tls }, witness: { key: witnessKey }, members });
  const joinProblem = join && findJoinProblem(join, whole);
  if (joinProblem !== undefined) throw new ConfigError([joinProblem]);
  return whole;
}

/** For --open. A node behind a tunnel or proxy may listen on loopback: then it says where others reach it. */
function openToOthers(given: GivenSettings, problems: string[]): void {
  const p2pHost = settingOf('node', 'p2pHost');
  const present = given.get(p2pHost);
  if (present === undefined) given.set(p2pHost, { value: '0.0.0.0', place: '--open' });
  else if (isLoopback(String(present.value)) && !given.has(settingOf('node', 'advertisedAddress'))) {
    const why = `is ${shown(present.value)}, where no other machine can connect, but --open is given`;
    problems.push(`${present.place}: ${why}: remove one of the two, or set node.advertised_address`);
  }
}

/** The checked value; what is wrong with it goes to `problems`. */
function check(field: Field<unknown>, given: Given, problems: string[]): unknown {
  const result = field.schema.safeParse(given.value);
  if (result.success) return result.data;
  const seen = new Set<string>();
  for (const issue of result.error.issues) {
    const index = issue.path[0];
    const wrong = typeof index === 'number' ? (given.value as unknown[])[index] : given.value;
    const place = typeof index === 'number' ? `${given.place}[${index}]` : given.place;
    const isWhole = field.secret || (issue.code === 'custom' && issue.params?.['isWhole'] === true);
    // One value may break several parts of its schema; they share one sentence.
    if (!seen.has(place)) problems.push(`${place}: ${issue.message}${isWhole ? '' : `, got ${shown(wrong)}`}`);
    seen.add(place);
  }
  return undefined;
}

/** The node id is the one setting without a default. @param source the file's name; undefined when there is no file. */
function missingNodeId({ section, key, variable }: Setting, source: string | undefined, hostName: string): string {
  const [place, otherPlace] =
    source === undefined ? [variable, `${section}.${key} in a file`] : [`${source}: ${section}.${key}`, variable];
  return `${place}: is missing; set it here or as ${otherPlace} (the host name ${shown(hostName)} cannot be a node id)`;
}

/** Can the name of a machine be that of its node? Not if every second machine has it. */
function isOwnName(hostName: string): boolean {
  return isName(hostName) && !/^localhost(\.|$)/i.test(hostName);
}

function settingOf(section: string, property: string): Setting {
  return SETTINGS.find((setting) => setting.section === section && setting.property === property)!;
}

function freeze(config: NodeConfig): NodeConfig {
  for (const section of Object.values(config)) {
    for (const value of Object.values(section)) Object.freeze(value);
    Object.freeze(section);
  }
  return Object.freeze(config);
}

/** What is wrong with settings that are right one by one, but not together. Those that are wrong by themselves are left out. */
function findConflicts({ node, blockchain, http, lab, class: room, rpc }: RightValues, placeOf: PlaceOf): string[] {
  const problems: string[] = [];
  const { httpPort = 0, p2pPort = 0 } = node;
  if (httpPort > 0 && httpPort === p2pPort) {
    const place = placeOf('node', 'p2pPort') ?? placeOf('node', 'httpPort');
    problems.push(`${place}: http_port and p2p_port must differ, both are ${p2pPort}`);
  }
  for (const [key, port] of Object.entries({ http_port: httpPort, p2p_port: p2pPort })) {
    if (rpc.port === undefined || rpc.port === 0 || rpc.port !== port) continue;
    problems.push(`${placeOf('rpc', 'port')}: must not be the port of node.${key}, both are ${port}`);
  }
  // One that is given and wrong has its own problem.
  for (const [given, missing] of [
    ['user', 'password'],
    ['password', 'user'],
  ] as const) {
    if (rpc[given] === undefined || placeOf('rpc', missing) !== undefined) continue;
    const place = placeOf('rpc', given);
    problems.push(`${place}: needs rpc.${missing} too; without both, the file .cookie holds them`);
  }
  const { retargetInterval = 0, targetSpacingSeconds = 0 } = blockchain;
  const retargetSeconds = retargetInterval * targetSpacingSeconds;
  if (retargetSeconds > 0 && retargetSeconds < MIN_RETARGET_SECONDS) {
    const place = placeOf('blockchain', 'targetSpacingSeconds') ?? placeOf('blockchain', 'retargetInterval');
    problems.push(
      `${place}: retarget_interval times target_spacing_seconds must be at least ${MIN_RETARGET_SECONDS} seconds, ` +
        `is ${retargetSeconds}`,
    );
  }
  if (blockchain.fastBlocks === true && retargetInterval > 0) {
    problems.push(
      `${placeOf('blockchain', 'fastBlocks')}: fast blocks need a fixed difficulty, but retarget_interval is ` +
        `${retargetInterval} (${placeOf('blockchain', 'retargetInterval')}): remove one of the two`,
    );
  }
  if (lab.enabled === true && (placeOf('http', 'writeToken') ?? placeOf('http', 'writeTokensFile')) === undefined) {
    const place = placeOf('lab', 'enabled');
    if (node.httpHost !== undefined && !isLoopback(node.httpHost)) {
      problems.push(
        `${place}: anyone who can write to the node could kill it: set http.write_token, or http_host to "127.0.0.1" (is "${node.httpHost}")`,
      );
    }
    if (http.allowedHosts?.includes('*') === true) {
      problems.push(
        `${place}: with allowed_hosts "*" any page could kill the node: set http.write_token, or name the hosts`,
      );
    }
  }
  if (room.port !== undefined) {
    const place = placeOf('class', 'port');
    if (lab.enabled === false) problems.push(`${place}: a class needs lab.enabled = true, which lets its guests mine`);
    if (node.httpHost !== undefined && !isLoopback(node.httpHost)) {
      problems.push(
        `${place}: whoever reaches the REST API could read the names of the guests: set http_host to "127.0.0.1" (is "${node.httpHost}")`,
      );
    }
  }
  return problems;
}
