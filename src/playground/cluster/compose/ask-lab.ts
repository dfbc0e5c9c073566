import { Docker } from '../../../cli/kit/compose/docker.js';
import { projectOfCopy } from '../../../cli/kit/compose/project.js';
import { CliError, EXIT, ReportedError } from '../../../cli/kit/exit.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import type { ClusterNodeView } from '../cluster.js';
import type { ControlRequest } from '../control-socket.js';

/**
 * Sends a request of a clone's ./minichain to Compose's service `lab`, whose control socket is in a volume. Returns
 * undefined if Compose is not in use.
 * @throws CliError, ReportedError
 */
export async function askComposeLab(
  request: ControlRequest,
  terminal: Terminal,
): Promise<ClusterNodeView[] | undefined> {
  const root = terminal.env['CLONE_ROOT'];
  if (root === undefined) return undefined;
  const docker = new Docker(root, terminal);
  const ofCopy = projectOfCopy(terminal.env);
  // In a built clone, the advice about a local cluster is more useful than Docker's complaint.
  const project = ofCopy ?? (await docker.findProject().catch(() => undefined));
  const lab = project && (await docker.findContainer(project, 'lab'));
  if (!lab?.State.Running) {
    if (ofCopy === undefined) return undefined;
    throw new CliError('the service `lab` is not running: start it with `docker compose up -d`', EXIT.unreachable);
  }
  const words = [request.command, '--json', ...('nodeId' in request ? ['--', request.nodeId] : [])];
  const { code, output } = await docker.run(['exec', lab.Id, 'minichain', 'cluster', ...words]);
  if (code !== EXIT.ok) throw new ReportedError(code);
  return (JSON.parse(output) as { nodes: ClusterNodeView[] }).nodes;
}
