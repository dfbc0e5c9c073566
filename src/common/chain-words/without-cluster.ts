// The commands that replace `minichain cluster`'s control of its nodes, for nodes that were started in another way.

type StartedBy = 'compose' | 'script' | undefined;
type Verb = 'kill' | 'stop' | 'start' | 'pause' | 'resume';

export const START_LAB = 'docker compose up -d lab';

const SIGNALS = { kill: 'KILL', stop: 'TERM', pause: 'STOP', resume: 'CONT' };

/** Returns undefined for a node that is not one of the three that Compose and the start scripts run. */
export function processCommand(startedBy: StartedBy, verb: Verb, nodeId: string): string | undefined {
  if (startedBy === undefined || !/^node-[1-3]$/.test(nodeId)) return undefined;
  const name = nodeId.replace('-', '');
  if (startedBy === 'compose') return `docker compose ${verb === 'resume' ? 'unpause' : verb} ${name}`;
  if (verb === 'start') return `scripts/start-${name}.sh`;
  return `pkill -${SIGNALS[verb]} -f 'start --config config/${name}.toml'`;
}
