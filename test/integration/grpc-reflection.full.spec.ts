import { mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Client, credentials, status, type ChannelCredentials, type ServiceDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TestAuthority } from '../support/certs.js';
import { copyPackage } from '../support/copy-package.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';

const ON = { NETWORK_GRPC_REFLECTION: 'true' };
const LIST = { listServices: '*' };
const SERVICES = {
  listServicesResponse: { service: [{ name: 'grpc.health.v1.Health' }, { name: 'minichain.v1.PeerService' }] },
};

interface Response {
  readonly fileDescriptorResponse?: { readonly fileDescriptorProto: readonly Buffer[] };
}

/** Sends one request to the reflection service. */
function reflect(
  { p2pAddress }: NodeProcess,
  request: object,
  { version = 'v1', channel = credentials.createInsecure() }: { version?: string; channel?: ChannelCredentials } = {},
): Promise<Response> {
  const definitions = loadSync(`node_modules/@grpc/reflection/build/proto/grpc/reflection/${version}/reflection.proto`);
  const service = definitions[`grpc.reflection.${version}.ServerReflection`] as ServiceDefinition;
  const { path, requestSerialize, responseDeserialize } = service['ServerReflectionInfo']!;
  const client = new Client(p2pAddress, channel, {
    'grpc.enable_http_proxy': 0,
    'grpc.ssl_target_name_override': 'node-1',
  });
  onTestFinished(() => client.close());
  return new Promise((resolveResponse, reject) => {
    const call = client.makeBidiStreamRequest<object, Response>(path, requestSerialize, responseDeserialize);
    call.on('data', resolveResponse).on('error', reject).end(request);
  });
}

/** @returns the launcher of the copy. */
function installCopy(directory: string): string {
  mkdirSync(join(directory, 'node_modules'), { recursive: true });
  for (const native of ['node_modules/better-sqlite3', 'node_modules/sodium-native']) {
    symlinkSync(resolve(native), join(directory, native), 'junction');
  }
  return copyPackage(directory);
}

describe('gRPC server reflection', () => {
  const processes = useNodeProcesses();

  it('is off by default', async () => {
    const node = await (await processes.create('node-1')).spawn().ready();
    await expect(reflect(node, LIST)).rejects.toMatchObject({ code: status.UNIMPLEMENTED });
  });

  it('lists and describes the services, with only the files of the package', async () => {
    const launcher = installCopy(join(processes.path, 'package'));
    const node = await (await processes.create('node-1', ON, [], launcher)).spawn().ready();
    for (const version of ['v1', 'v1alpha']) expect(await reflect(node, LIST, { version })).toMatchObject(SERVICES);
    const { fileDescriptorResponse } = await reflect(node, { fileContainingSymbol: 'minichain.v1.PeerService' });
    expect(fileDescriptorResponse?.fileDescriptorProto.map(String)).toEqual([
      expect.stringMatching(/minichain\/v1\/peer\.proto.*PeerMessage.*Connect/s),
      expect.stringMatching(/minichain\/v1\/members\.proto.*Votes/s),
      expect.stringContaining('minichain/v1/types.proto'),
    ]);
    expect(await reflect(node, { fileContainingSymbol: 'no.Such' })).toMatchObject({
      errorResponse: { errorCode: status.NOT_FOUND },
    });
  });

  it('requires a certificate of the network when mTLS is on', async () => {
    const [network, others] = await Promise.all([TestAuthority.create(), TestAuthority.create()]);
    const tls = await network.settings(join(processes.path, 'certs'), 'node-1');
    const node = await (await processes.create('node-1', { ...ON, ...tls })).spawn().ready();
    const ca = Buffer.from(network.authority.cert);
    const anyName = { checkServerIdentity: (): undefined => undefined };
    const certifiedBy = async (authority: TestAuthority): Promise<ChannelCredentials> => {
      const { key, cert } = await authority.issue('operator');
      return credentials.createSsl(ca, Buffer.from(key), Buffer.from(cert), anyName);
    };
    expect(await reflect(node, LIST, { channel: await certifiedBy(network) })).toMatchObject(SERVICES);
    const refused = [
      credentials.createInsecure(),
      credentials.createSsl(ca, null, null, anyName),
      await certifiedBy(others),
    ];
    for (const channel of refused) {
      await expect(reflect(node, LIST, { channel })).rejects.toMatchObject({ code: status.UNAVAILABLE });
    }
  });
});
