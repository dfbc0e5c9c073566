import { join } from 'node:path';
import type { Command } from 'commander';
import { shellWord } from '../../common/text/shell-quote.js';
import { encodeSignedTransaction } from '../../consensus/signed-entry.js';
import {
  allowedSignersLine,
  encodeArmour,
  fingerprintOf,
  signatureNamespace,
  type KeyAndSignature,
} from '../../consensus/ssh-signature.js';
import type { TransactionStatus } from '../../client/answers.js';
import { checkCurrent, staleOption, type StaleOptions } from '../kit/ask/check-current.js';
import { clientOf, directoryArgument, nodeCommand, type ClientOptions } from '../kit/ask/client-command.js';
import { CliError, EXIT } from '../kit/exit.js';
import { makeOutDirectory, writeOut } from '../kit/files/out-file.js';
import { replaceProof } from '../kit/files/replace-proof.js';
import { checkSigned } from '../kit/sign/sign-entry.js';
import { isInBlock, resolveHash } from '../kit/ask/resolve-hash.js';
import type { Terminal } from '../kit/output/terminal.js';

interface ExportOptions extends ClientOptions, StaleOptions {
  readonly out: string;
  readonly as?: string;
}

export function exportCommand(terminal: Terminal): Command {
  return nodeCommand('export', 'write a signed entry, its signature and its key to files that ssh-keygen can verify')
    .argument('<id>', 'id of the entry')
    .option('--out <directory>', 'output directory', directoryArgument, '.')
    .option('--as <name>', "the author's name in the allowed signers file (default: the key's fingerprint)")
    .option('--json', 'print the names of the files and the command as JSON')
    .addOption(staleOption())
    .addHelpText(
      'after',
      '\nChecks the signature as a node does, writes <id>.txt, <id>.sig and <id>.allowed_signers,\n' +
        'and prints the ssh-keygen command that verifies them.\n\nExample:\n  minichain export 4a5e1e4b --out proofs --as alice',
    )
    .action(async (given: string, options: ExportOptions, command: Command) => {
      if (options.as !== undefined && !/^[\w.@+-]+$/.test(options.as)) {
        throw new CliError('--as takes a name of letters, digits and . _ @ + - only', EXIT.usage);
      }
      const client = clientOf(options, terminal);
      await checkCurrent(client, options, terminal, () => isInBlock(client, given));
      const id = await resolveHash(client, given, 'entry');
      const { body: entry } = await client.ask('GET /transactions/:id', { params: { id } });
      const { genesis } = (await client.ask('GET /network', {})).body;
      const signed = signedOf(entry);
      const data = entry.data!;
      const namespace = signatureNamespace(genesis);
      const armour = encodeArmour(signed, namespace);
      checkSigned(data, armour, genesis);
      if (encodeSignedTransaction(data, signed).id !== id) {
        throw new CliError('the node returned a different entry for this id: do not trust it', EXIT.failed);
      }
      const principal = options.as ?? fingerprintOf(signed.publicKey);
      const path = join(options.out, id);
      const contents = [
        [`${path}.txt`, data],
        [`${path}.sig`, armour],
        [`${path}.allowed_signers`, allowedSignersLine(principal, signed.publicKey, namespace)],
      ] as const;
      makeOutDirectory(options.out);
      for (const [file, content] of contents) {
        if (command.getOptionValueSource('out') === 'cli') writeOut(file, content);
        else replaceProof(file, Buffer.from(content), undefined, terminal);
      }
      const verify = [
        `ssh-keygen -Y verify -f ${shellWord(`${path}.allowed_signers`)} -I ${principal} -n ${namespace}`,
        `-s ${shellWord(`${path}.sig`)} < ${shellWord(`${path}.txt`)}`,
      ].join(' ');
      const files = { data: `${path}.txt`, signature: `${path}.sig`, allowedSigners: `${path}.allowed_signers` };
      terminal.stdout.write(`${options.json ? JSON.stringify({ id, principal, namespace, files, verify }) : verify}\n`);
    });
}

/** @throws CliError when the entry is not signed. */
function signedOf({ kind, publicKey = '', signatureHex = '' }: TransactionStatus): KeyAndSignature {
  if (kind === 'payment') throw new CliError('this is a payment, and only signed entries can be exported', EXIT.failed);
  if (kind !== 'signed') throw new CliError('this entry is not signed: there is nothing to export', EXIT.failed);
  const blob = Buffer.from(publicKey.split(' ')[1] ?? '', 'base64');
  const signed = { publicKey: blob.subarray(-32), signature: Buffer.from(signatureHex, 'hex') };
  if (signed.publicKey.length === 32 && signed.signature.length === 64) return signed;
  throw new CliError('the node returned a key or a signature of the wrong length', EXIT.failed);
}
