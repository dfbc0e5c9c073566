import { GenericContainer, getContainerRuntimeClient, type WaitStrategy } from 'testcontainers';
import { labelsOf, outputOf, type Container, type Output } from './docker-engine.js';
import { waitFor } from './wait.js';

/** A network that a container joins, and the container's host names on it. */
export interface NetworkAttachment {
  readonly network: string;
  readonly aliases: readonly string[];
}

/**
 * A wait strategy that returns immediately. The caller does the waiting instead, so that the container's log is still
 * available if it fails to start.
 */
const NO_WAIT: WaitStrategy = {
  waitUntilReady: () => Promise.resolve(),
  withStartupTimeout: () => NO_WAIT,
  isStartupTimeoutSet: () => true,
  getStartupTimeout: () => 0,
};

/**
 * A container with the same restrictions as in docker-compose.yml: only its volume and /tmp are writable, and it has no
 * Linux capabilities.
 */
export class HardenedContainer extends GenericContainer {
  readonly #later: NetworkAttachment[] = [];

  constructor(
    image: string,
    private readonly run: string,
    name: string,
  ) {
    super(image);
    this.withName(name).withWaitStrategy(NO_WAIT).withTmpFs({ '/tmp': 'rw,noexec,nosuid,size=64m' });
    this.withDroppedCapabilities('ALL').withSecurityOpt('no-new-privileges');
    this.hostConfig.ReadonlyRootfs = true;
  }

  /**
   * @param first the network through which ports are to be published. Its name must sort before those of the `later`
   * networks, because Docker chooses by name.
   */
  withNetworks(first: NetworkAttachment, ...later: readonly NetworkAttachment[]): this {
    // Avoid withNetworkAliases, which would also leave the container on Docker's default network.
    this.withNetworkMode(first.network);
    this.createOpts.NetworkingConfig = { EndpointsConfig: { [first.network]: { Aliases: [...first.aliases] } } };
    this.#later.push(...later);
    return this;
  }

  /** Publishes a port on a free loopback port, which changes on every start. */
  withLoopbackPort(port: number): this {
    this.withExposedPorts(port);
    this.hostConfig.PortBindings[`${port}/tcp`] = [{ HostIp: '127.0.0.1', HostPort: '' }];
    return this;
  }

  /** Makes the root file system writable, to test what the image itself leaves writable. */
  withWritableRoot(): this {
    this.hostConfig.ReadonlyRootfs = false;
    return this;
  }

  /**
   * Disables the health check. Each check starts a process, and with many containers those processes use much of a
   * small machine's CPU.
   */
  withoutHealthCheck(): this {
    this.createOpts.Healthcheck = { Test: ['NONE'] };
    return this;
  }

  protected override async beforeContainerCreated(): Promise<void> {
    this.withLabels(await labelsOf(this.run));
  }

  protected override async containerCreated(id: string): Promise<void> {
    for (const attachment of this.#later) await connect(id, attachment);
  }
}

export async function containerById(id: string): Promise<Container> {
  return (await getContainerRuntimeClient()).container.getById(id);
}

/** Adds a container, running or not, to a network. */
export async function connect(id: string, { network, aliases }: NetworkAttachment): Promise<void> {
  const { container } = await getContainerRuntimeClient();
  const config = { Container: id, EndpointConfig: { Aliases: [...aliases] } };
  await container.dockerode.getNetwork(network).connect(config);
}

export async function disconnect(id: string, network: string): Promise<void> {
  const { container } = await getContainerRuntimeClient();
  await container.dockerode.getNetwork(network).disconnect({ Container: id });
}

/** Starts a container, waits for it to exit, and removes it. */
export async function runToEnd(
  container: GenericContainer,
  limitMs = 90_000,
): Promise<Output & { readonly exitCode: number; readonly health: string | undefined }> {
  const started = await containerById((await container.withWaitStrategy(NO_WAIT).start()).getId());
  try {
    const state = await waitFor(
      'the container ends',
      async () => {
        const { State } = await started.inspect();
        return State.Status === 'exited' && State;
      },
      limitMs,
    );
    return { ...(await outputOf(started)), exitCode: state.ExitCode, health: state.Health?.Status };
  } finally {
    await started.remove({ force: true, v: true });
  }
}
