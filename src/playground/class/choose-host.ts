import { CliError, EXIT } from '../../cli/kit/exit.js';
import { ownHosts, readNetwork, type OwnNetwork } from '../../node/base/config/own-hosts.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { ask, isInteractive } from '../../cli/kit/output/prompt.js';

/**
 * Returns the address at which phones reach this machine. If there are several, the user is asked to choose.
 * @throws CliError (usage)
 */
export async function chooseHost(terminal: Terminal, network: OwnNetwork = readNetwork()): Promise<string> {
  // A machine has many IPv6 addresses, and they are hard to type. Offer one only if it is the best address.
  const hosts = ownHosts('::', network).filter(({ host }, i) => i === 0 || !host.includes(':'));
  const [first] = hosts;
  if (first === undefined) {
    const hint = 'join the Wi-Fi of the phones, or try it on this machine alone with --class-host 127.0.0.1';
    throw new CliError(`this machine is not connected to a network, so no phone can reach it: ${hint}`, EXIT.usage);
  }
  if (hosts.length === 1) return first.host;
  const list = hosts.map(({ host, name }) => `${host} (${name})`);
  if (!isInteractive(terminal)) {
    const hint = `name the one that phones reach with --class-host: ${list.join(', ')}`;
    throw new CliError(`this machine has several addresses; ${hint}`, EXIT.usage);
  }
  const rows = list.map((text, i) => `  ${i + 1}  ${text}\n`).join('');
  const question = `This machine has several addresses. Which network are the phones on?\n${rows}Number (Enter for 1): `;
  for (;;) {
    const answer = await ask(terminal, question);
    const chosen = hosts[answer === '' ? 0 : Number(answer) - 1];
    if (chosen !== undefined) return chosen.host;
  }
}
