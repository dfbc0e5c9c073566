import { status, type handleBidiStreamingCall, type MethodDefinition, type Server } from '@grpc/grpc-js';

type Serve = handleBidiStreamingCall<unknown, unknown>;

/** Adds server reflection, and loads it at the first call, because its protobuf parser would delay every start. */
export function addLazyReflection(server: Pick<Server, 'register'>): void {
  const methods = new Map<string, MethodDefinition<unknown, unknown> & { readonly serve: Serve }>();
  let loading: Promise<void> | undefined;
  const load = async (): Promise<void> => {
    const { addGrpcReflection } = await import('./grpc-reflection.js');
    addGrpcReflection({
      addService({ ServerReflectionInfo: method }, { ServerReflectionInfo: serve }) {
        methods.set(method!.path, { ...method!, serve: serve as Serve });
      },
    });
  };
  for (const version of ['v1', 'v1alpha']) {
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
    // A stream decodes no request before `serve` reads from it.
    const serve: Serve = (stream) =>
      void (loading ??= load()).then(
        () => methods.get(path)!.serve(stream),
        (error: unknown) => stream.emit('error', { code: status.INTERNAL, details: String(error) }),
      );
    server.register(
      path,
      serve,
      (response) => methods.get(path)!.responseSerialize(response),
      (bytes) => methods.get(path)!.requestDeserialize(bytes),
      'bidi',
    );
  }
}
